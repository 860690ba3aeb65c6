/** Line drawings on a grid of 24. They only accompany a text, so screen readers skip them. */
const PATHS = {
  building: "M3 9l9-5 9 5zM6 12v5M10 12v5M14 12v5M18 12v5M3 20h18",
  card: "M3 6h18v13H3zM7 10h3v4H7zM14 11h4M14 14h3",
  check: "M5 13l4 4L19 7",
  close: "M6 6l12 12M18 6L6 18",
  document: "M6 3h8l4 4v14H6zM14 3v4h4M9 14l2 2 4-4",
  energy: "M13 3L5 14h6l-1 7 9-11h-6z",
  heart: "M12 20l-7.2-7.4a4.6 4.6 0 0 1 7.2-5.7 4.6 4.6 0 0 1 7.2 5.7z",
  menu: "M4 6h16M4 12h16M4 18h16",
  person: "M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M4.5 21a7.5 6 0 0 1 15 0",
  shop: "M3 10l2-6h14l2 6zM5 10v10h14V10M10 20v-6h4v6",
  wallet: "M4 7h16v13H4zM4 7l12-4v4M20 11h-5v5h5",
};

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
