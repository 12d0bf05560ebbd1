#!/bin/bash
# Tries the README's commands on bare systems, in a clone of the last commit: tools/fresh.sh [SETTING,SETTING...]
#
#   debian12, debian13   root, with only make and git; `pip install` is tried too
#   user                 an ordinary user without sudo, a compiler or conda, whose python3 is 3.10
#
# Each has another time zone and locale. It needs root. The logs are in build/fresh, where a system that failed stays too:
# `tools/fresh.sh SETTING COMMAND` runs a command in its clone.
set -euo pipefail
cd "$(dirname "$0")/.."
for part in paths conda; do . "tools/bootstrap/$part.sh"; done

choose() {
    setting=$1 system=$checkout/build/fresh/$1 user=root home=/root
    case $setting in
    debian12) release=bookworm locale="TZ=America/St_Johns LANG=C" ;;
    debian13) release=trixie locale="TZ=Asia/Kathmandu LANG=C.UTF-8" ;;
    user)     release=bookworm locale="TZ=Pacific/Auckland LANG=de_DE.UTF-8" user=guest home=/home/guest ;;
    *)        echo "No setting is called $setting. They are: debian12, debian13, user" >&2; exit 2 ;;
    esac
}

# inside COMMAND: its mounts and processes end with it. Unlike chroot, pivot_root lets tests make namespaces of their own.
inside() {
    unshare --mount --pid --fork --kill-child sh -ec '
        mount --bind "$0" "$0" && cd "$0"
        mount --rbind /dev dev && mount --rbind /sys sys && mount -t proc proc proc
        pivot_root . mnt && umount --lazy /mnt
        "$@"; exit' "$system" setpriv --reuid $user --regid $user --init-groups \
        env -i HOME=$home USER=$user PATH=/usr/local/bin:/usr/bin:/usr/sbin $locale $(env | grep -iE '^(https?|no)_proxy=') \
        SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt bash -ec "cd; $1" </dev/null
}

create_system() {
    rm -rf --one-file-system "$system"
    unshare --mount debootstrap --variant=minbase --include=ca-certificates,git,make $release "$system"
    # As Debian's installer and images have it. Debian 12 gets Clang 22 from there.
    echo "deb http://deb.debian.org/debian-security $release-security main" >>"$system/etc/apt/sources.list"
    # The host's way to the package registries.
    for path in /etc/{hosts,pip.conf,apt/apt.conf.d} /usr/local/share/ca-certificates; do
        [ ! -e $path ] || cp -rL --parents $path "$system"
    done
    user=root home=/root inside update-ca-certificates
    if [ $user != root ]; then
        conda_create "$system/opt/python" python=3.10
        user=root home=/root inside "useradd --create-home $user; ln -s /opt/python/bin/python3 /usr/local/bin
            apt-get update; apt-get install -y locales tzdata; localedef -i de_DE -f UTF-8 de_DE.UTF-8"
    fi
    git bundle create "$system/srv/cdask.bundle" HEAD
    inside "git clone --quiet /srv/cdask.bundle cdask"
}

# The README's packages must suffice, so this comes first, in a copy of the system. ccache saves the second compilation.
pip_install() {
    local bare=$system system=$system-pip source
    rm -rf --one-file-system "$system" && cp -a "$bare" "$system"
    inside "apt-get update; $(sed -n '/sudo apt-get install/,/[^\\]$/{s/sudo //;p;}' README.md) ccache -y --no-install-recommends"
    for source in . git+file://$home/cdask; do
        inside "cd cdask; python3 -m venv --clear venv; . venv/bin/activate; $(grep -o 'export CC=[^ ]*' README.md)
            CMAKE_C_COMPILER_LAUNCHER=ccache CCACHE_BASEDIR=/ CCACHE_DEPEND=1 pip install --no-compile $source
            cdask demo-data --freq 60s; sed -n '/^import cdask/,/^print/p' README.md | python"
    done
    rm -rf --one-file-system "$system"
}

# step NAME COMMAND...: prints its minutes and its last line.
step() {
    local log=$system-${1// /-}.log start=$SECONDS status
    set +e # a subshell in a condition would go on after an error
    (set -e; "${@:2}") >"$log" 2>&1
    status=$?
    set -e
    printf '%-9s %-12s %3d min %02d s   %s\n' "$setting" "$1" $(((SECONDS - start) / 60)) $(((SECONDS - start) % 60)) "$(tail -n 1 "$log")"
    [ $status = 0 ] || { echo "It failed: see $log" >&2; exit $status; }
}

[ "$(id -u)" = 0 ] || { echo "Only root can install a bare system: sudo make fresh" >&2; exit 1; }
if [ $# = 2 ]; then
    choose "$1"
    inside "cd cdask; $2"
    exit
fi
mkdir -p build/fresh
for name in $(tr , ' ' <<<"${1:-debian12,debian13,user}"); do
    choose "$name"
    step system create_system
    [ $user != root ] || step "pip install" pip_install
    step "make demo" inside "cd cdask; make demo"
    step "make check" inside "cd cdask; make check"
    rm -rf --one-file-system "$system"
done
