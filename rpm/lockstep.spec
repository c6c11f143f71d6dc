# The package for RHEL 9 or later and its relatives. Build it beside the headers of the MariaDB series that the nodes run:
#   git archive --prefix=lockstep/ -o lockstep.tar.gz HEAD && rpmbuild -tb lockstep.tar.gz
# It uses only rpm's own macros, so that test/packaging/rpm can build it on Debian. --define 'cmake_options ...' reaches CMake.

# --with own_toolchain takes GCC and CMake from PATH, where the system's are too old. annobin is a plugin of the system's GCC.
%bcond_with own_toolchain
%if %{with own_toolchain}
%undefine _annotated_build
%endif

# The provider finds the server's symbols at run time, and is not tested with link-time optimisation.
%global _lto_cflags %{nil}
%global __provides_exclude ^(liblockstep|lockstep_status)\\.so
%global units /usr/lib/systemd/system
%global policy /usr/share/selinux/packages/lockstep.pp
%global reload [ ! -d /run/systemd/system ] || systemctl daemon-reload || :

Name:           lockstep
Version:        0.9.0
Release:        1%{?dist}
Summary:        Synchronous multi-master replication for MariaDB
# The status plugin contains inline code from MariaDB's headers.
License:        MIT AND GPL-2.0-only
Source0:        lockstep.tar.gz

%if %{without own_toolchain}
BuildRequires:  gcc >= 16, cmake >= 4.4
%endif
BuildRequires:  binutils, glibc-devel, ninja-build, protobuf-c-compiler, checkpolicy, policycoreutils
BuildRequires:  /usr/include/mysql/server/mysql/plugin.h, pkgconfig(libmariadb)
BuildRequires:  pkgconfig(expat), pkgconfig(jansson), pkgconfig(libcurl), pkgconfig(libmicrohttpd), pkgconfig(libprotobuf-c)
BuildRequires:  pkgconfig(libsystemd), pkgconfig(libuv), pkgconfig(libxxhash), pkgconfig(libzstd), pkgconfig(openssl), pkgconfig(zlib)
Requires(pre):  coreutils, findutils
Requires(post): (policycoreutils-python-utils if selinux-policy-targeted)

%description
Lockstep is a wsrep provider that replaces Galera 4, with the same option
names, status variables and SST methods. A commit is acknowledged when a
quorum has it on disk, and a cluster recovers from a full outage without a
manual bootstrap.

This package has the provider, lockstepctl, a health endpoint with a live page,
the status plugin and an SELinux module.

# Galera's packages have these paths too, and the packages of the server require them.
%package garb
Summary:        The arbitrator of a Lockstep cluster, as a service
Requires:       lockstep = %{version}-%{release}
Conflicts:      galera, galera-4

%description garb
The command garbd and garb.service, for a machine that votes and has no
database.

%prep
%setup -q -n lockstep

%build
%{?set_build_flags}
cmake -G Ninja -S . -B build-rpm -DCMAKE_INSTALL_PREFIX=/usr -DBUILD_TESTING=OFF -DLS_WERROR=OFF -DLS_LAYOUT=rpm %{?cmake_options}
cmake --build build-rpm %{?_smp_mflags}
checkmodule -M -m -o build-rpm/lockstep.mod rpm/lockstep.te
semodule_package -m build-rpm/lockstep.mod -f rpm/lockstep.fc -o build-rpm/lockstep.pp

# The lists follow what CMake installs. Man pages are compressed later, hence the asterisk.
%install
DESTDIR=%{buildroot} cmake --install build-rpm
install -D -m 644 build-rpm/lockstep.pp %{buildroot}%{policy}
find %{buildroot} \( ! -type d -printf '/%%P\n' \) -o \( -path '%{buildroot}*/lockstep*' -printf '%%%%dir /%%P\n' \) | sort |
    sed -E 's,^/etc/,%%config(noreplace) &,; s,^/usr/share/doc/,%%doc &,; s,^/usr/share/man/.*,&*,' >all.files
grep -E '/garb[^/]*$' all.files >garb.files
grep -vE '/garb[^/]*$' all.files >main.files

# Both packages refuse a running node of too old a cluster format, before any file is replaced.
%pre -f debian/lockstep.preinst

%pre garb -f debian/lockstep.preinst

# Only the timer that renews certificates is started: the operator restarts one node at a time. Port 9201 has no type of its own.
%post
if command -v semodule >/dev/null && [ -d /etc/selinux/targeted ]; then
    semodule -X 200 -i %{policy} || echo "lockstep: cannot install the SELinux module %{policy}" >&2
    semanage port -a -t mysqld_port_t -p tcp 9201 2>/dev/null || :
    restorecon -R /usr/lib/lockstep || :
fi
%{reload}
[ ! -d /run/systemd/system ] || systemctl start --no-block lockstep-renew.timer >/dev/null 2>&1 || :

%preun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    (cd %{units} && systemctl disable --now lockstep-*) >/dev/null 2>&1 || :
fi

%postun
if [ "$1" = 0 ] && command -v semodule >/dev/null && [ -d /etc/selinux/targeted ]; then
    semanage port -d -t mysqld_port_t -p tcp 9201 2>/dev/null || :
    semodule -X 200 -r lockstep || :
fi
%{reload}

%post garb
%{reload}

%preun garb
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl disable --now garb.service >/dev/null 2>&1 || :
fi

%postun garb
%{reload}

%files -f main.files

%files garb -f garb.files
