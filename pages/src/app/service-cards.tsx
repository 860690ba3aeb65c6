/** A resident's services, each on a card that loads its figure, and fails, by itself. */
import { Icon } from "../shell/icon";
import { type Load, useLive } from "../shell/load";
import { dataAttributes, type Figure, type Service } from "../shell/task";
import { language, t } from "../shell/words";

function LiveFigure({ figure }: { figure: NonNullable<Service["figure"]> }) {
  return <MainFigure {...useLive(figure, [language()])} />;
}

function MainFigure({ state, value, again }: Load<Figure | undefined>) {
  if (state === "loading") return <p class="figure" aria-busy="true" />;
  if (state === "failed") {
    return (
      <p class="figure">
        <span>{t("home.card.failed")}</span>
        <button type="button" class="link" onClick={again}>
          {t("shell.again")}
        </button>
      </p>
    );
  }
  if (value === undefined) return <p class="figure hint">{t("home.card.empty")}</p>;
  return (
    <p class="figure" {...dataAttributes(value.data)}>
      <span>{value.label}</span> <strong>{value.value}</strong> <small>{value.note}</small>
    </p>
  );
}

/** The whole card is its title's target. */
function ServiceCard({ service }: { service: Service }) {
  const { href, title, icon = "building", figure, loadedFigure, shortcut } = service;
  return (
    <li class="card service">
      <h3>
        <Icon name={icon} />
        <a href={href}>{title()}</a>
      </h3>
      {figure && <LiveFigure figure={figure} />}
      {loadedFigure && <MainFigure {...loadedFigure} />}
      {shortcut && (
        <a class="button" href={shortcut.href}>
          {shortcut.title()}
        </a>
      )}
    </li>
  );
}

export function ServiceCards({ services }: { services: Service[] }) {
  if (services.length === 0) return <p>{t("home.no_services")}</p>;
  const cards = services.flatMap((service) => service.cards ?? service);
  return (
    <section>
      <h2>{t("home.services")}</h2>
      <ul class="services">
        {cards.map((card, at) => (
          <ServiceCard key={`${at} ${card.href}`} service={card} />
        ))}
      </ul>
    </section>
  );
}
