# A prune does not remove a sound backup in favour of one whose files are damaged, in a directory or in a bucket.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY); INSERT INTO t.a VALUES (1)"
mkdir "$LS_WORK/objects"
echo "1;$(openssl rand -hex 32)" >"$LS_WORK/archive.key"

prunes() { exits_with 0 connected 1 backup prune "${archive[@]}" --keep 1 --json "$2" && ctl_json "len(j['backups']) == $1"; }
overwrite() { echo damaged | dd of="$1" bs=1 seek=100 conv=notrunc status=none; }
back_up_twice() { for _ in 1 2; do must exits_with 0 connected 1 backup "${archive[@]}"; done; }
# with_damage HOW FILE...: damages the last of these files for the time of a prune.
with_damage() {
    local file=${*: -1}
    must cp -p "$file" "$LS_WORK/sound"
    must "$1" "$file"
    expect "$1 ${file##*/}: the older backup stays" prunes 0 --dry-run
    expect "  with a warning" ctl_said "cannot be used, so an older one stays"
    if [[ $1 = rm && ${archive[0]} = file:* ]]; then
        expect "  and the list shows it" grep -q "${file##*/} is missing" <(connected 1 backup list "${archive[@]}" 2>&1)
    fi
    must cp -p "$LS_WORK/sound" "$file"
}

archive=("$LS_WORK/plain")
back_up_twice
for how in rm overwrite; do with_damage $how "$LS_WORK"/plain/backups/*/data/t/a.ibd; done
expect "it goes once the newer one is sound" prunes 1 --yes

archive=("file://$LS_WORK/objects" --archive-key-file "$LS_WORK/archive.key")
back_up_twice
for how in rm overwrite; do
    with_damage $how "$LS_WORK"/objects/data/*/stream.*
    with_damage $how "$LS_WORK"/objects/data/*/files
done
expect "it goes once the newer one is sound" prunes 1 --yes
