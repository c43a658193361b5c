# Usage: sh class-path.sh [JAR...]
# Prints the class path that Flink's own scripts give a process, with each JAR behind Flink's jars.
# It is in quotes, as Java reads it from an argument file. Small images have no find and no sort.
set -eu
LC_ALL=C
path=
dist=

add_jars_below() {
	for file in "$1"/*; do
		if [ -d "$file" ]; then
			[ -L "$file" ] || add_jars_below "$file"
			continue
		fi
		case ${file##*/} in
		flink-dist*.jar) dist=$dist:$file ;; # last, so that other jars can replace its classes
		*.jar) path=$path:$file ;;
		esac
	done
}

add_jars_below "$FLINK_LIB_DIR"
path=$path$dist
for jar; do
	path=$path:$jar
done

set -f # Java expands a * itself
IFS=:
for entry in ${HADOOP_CLASSPATH-}; do
	[ -z "$entry" ] || path=$path:$entry
done
for entry in ${HADOOP_CONF_DIR-} ${YARN_CONF_DIR-} ${HBASE_CONF_DIR-}; do
	[ ! -d "$entry" ] || path=$path:$entry
done
printf '"%s"\n' "${path#:}"
