# MariaDB's official image with Lockstep. Build it in the root of a checkout:
#   docker build -f scripts/examples/container/Dockerfile --build-arg MARIADB=10.11 -t lockstep:10.11 .
# docs/operating/containers.md describes the image.
ARG MARIADB=10.11

# MariaDB's image has no GCC 16 and CMake 4.4 to install. Only the next stage gets them.
FROM mambaorg/micromamba:2 AS toolchain
USER root
COPY scripts/install-toolchain /scripts/
COPY scripts/lib/base.sh /scripts/lib/
RUN /scripts/install-toolchain

# The same base as the result, so that the status plugin is built with the headers of the server that loads it.
FROM mariadb:${MARIADB} AS build
COPY --from=toolchain /opt/lockstep-toolchain /opt/lockstep-toolchain
COPY . /src
WORKDIR /src
RUN apt-get update && apt-get install -y --no-install-recommends git && scripts/package

FROM mariadb:${MARIADB}
COPY --from=build /src/build/lockstep_*.deb /tmp/
# The Helm chart runs its proxy and its controller from this image too.
# With extrausers, lockstep-entrypoint can give the name mysql to whichever user id the container has.
# From MariaDB 12.3 on, the SST scripts have a package of their own.
RUN apt-get update && apt-get install -y --no-install-recommends /tmp/lockstep_*.deb ca-certificates curl haproxy jq libnss-extrausers openssl && \
    { command -v wsrep_sst_mariabackup || apt-get install -y --no-install-recommends mariadb-server-galera; } && \
    rm -rf /tmp/lockstep_*.deb /var/lib/apt/lists/* /var/lib/extrausers && \
    ln -s /run/lockstep-container/users /var/lib/extrausers && sed -i 's/^passwd: */&extrausers /' /etc/nsswitch.conf && \
    install -d -m 1777 /run/lockstep-container && install -d -o mysql -g root -m 775 /var/lib/lockstep
COPY scripts/examples/container/container.cnf /etc/mysql/mariadb.conf.d/62-container.cnf
COPY scripts/examples/container/lockstep-entrypoint scripts/examples/container/lockstep-service /usr/local/bin/
COPY scripts/examples/container/libexec /usr/local/libexec/lockstep
# The official entrypoint creates this account for mariadb-backup, which makes the copy for an SST.
ENV MARIADB_MYSQL_LOCALHOST_USER=1 \
    MARIADB_MYSQL_LOCALHOST_GRANTS="RELOAD, PROCESS, LOCK TABLES, BINLOG MONITOR"
# For the results of lockstepctl test-server. The home of mysql is the data directory, where a folder counts as a database.
ENV XDG_STATE_HOME=/var/lib/lockstep/.state
EXPOSE 3306 4444 4567 9200
ENTRYPOINT ["lockstep-entrypoint"]
CMD ["mariadbd"]
