# Derives the template NAME@.service from NAME.service, so that both have the same hardening.
# An instance has its own directories and its own user.
1i# For one of several ledgers on a host: see docs/how-to/operate/systemd.md.
s/^Description=.*/& (%i)/
s,/(etc|var/lib|var/cache)/concordat[a-z-]*,&@%i,g
s/^(State|Cache)Directory=.*/&@%i/
s/^(After=concordat-(node|gateway))/\1@%i/
s/^(User|Group)=concordat$/&-node/
s/^(User|Group)=.*/&-%i/
s/^\[Service\]$/&\nEnvironment=CONCORDAT_INSTANCE=%i/
s/`systemctl [a-z -]*concordat-[a-z]*/&@NAME/
