# Sourced: installs pinned Python packages into virtual environments under build/.

# pip_install VENV ARGUMENT...: Python compiles a module when it is first imported, and most never are. pip would take as long to
# compile them all as for the rest of its work.
pip_install() {
    "$1/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile --retries 2 "${@:2}"
}

# create_venv VENV FILE
create_venv() {
    local pip
    "$(has_python)" -m venv --clear "$1" || return
    # A new pip reads the index in half the time.
    if pip=$(grep '^pip==' "$2"); then pip_install "$1" "$pip" || return; fi
    pip_install "$1" -r "$2"
}

# add_to_venv VENV FILE [OPTION...]: the versions of its other packages stay.
add_to_venv() {
    pip_install "$1" --no-deps -r "${@:2}"
}

# requirements FUNCTION VENV FILE [OPTION...]: calls one of the two above, unless it has succeeded here with this file and Python.
requirements() {
    local stamp=$2/${3##*/}.installed state
    state=$(cat "$3"; has_python; pwd -P)
    [[ ! -e $stamp || $(<"$stamp") != "$state" ]] || return 0
    rm -f "$stamp"
    logged "$3 into $2" "$@" || fail "the packages of $3 could not be installed. This tries again:" "$2/bin/python -m pip install -r $3"
    echo "$state" >"$stamp"
}
