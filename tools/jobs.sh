#!/bin/sh
# Prints how many jobs may run at a time: tools/jobs.sh [MEGABYTES [EXTRA]]
#
# That is one for each processor and EXTRA more, but no more than fit into memory with MEGABYTES each. The default suits a
# compiler. The limits of this process's cgroups and of their ancestors count, as set by containers and batch systems.
megabytes=${1:-600} extra=${2:-0}
root=${CDASK_TEST_SYSTEM_ROOT:-} # tests bring their own /proc and /sys

unset OMP_NUM_THREADS OMP_THREAD_LIMIT # nproc obeys them
processors=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)

# One line for each limit, in the files of cgroups version 1 and 2.
limits() {
    sed -n 's/^MemTotal: *\([0-9]*\) kB/kilobytes \1/p' "$root/proc/meminfo"
    cat "$root/proc/self/cgroup" | while IFS=: read -r _ controllers group; do
        while :; do
            folder=$root/sys/fs/cgroup/$controllers$group
            echo quota $(cat "$folder/cpu.max" "$folder/cpu.cfs_quota_us" "$folder/cpu.cfs_period_us")
            printf 'bytes %s\n' $(cat "$folder/memory.max" "$folder/memory.high" "$folder/memory.limit_in_bytes")
            [ -n "$group" ] || break
            group=${group%/*}
        done
    done
}

limits 2>/dev/null | awk -v jobs=$((processors + extra)) -v extra="$extra" -v megabytes="$megabytes" '
    function at_most(limit) { if (limit < jobs) jobs = limit < 1 ? 1 : int(limit) }
    $2 !~ /^[0-9]+$/  { next }
    $1 == "quota"     { at_most(($2 + $3 - 1) / $3 + extra) }
    $1 == "kilobytes" { at_most($2 / 1024 / megabytes) }
    $1 == "bytes"     { at_most($2 / 1048576 / megabytes) }
    END               { print jobs }'
