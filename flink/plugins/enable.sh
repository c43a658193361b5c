# Usage: sh enable.sh TARGET [SCHEME...]
# Fills TARGET with links to the plugins in FLINK_PLUGINS_DIR, to those that
# ENABLE_BUILT_IN_PLUGINS names, and to one for each scheme that still has none.
set -eu
target=$1
shift

# enabled PLUGIN: Flink already loads it. A renamed jar is known by its classes.
enabled() {
	case $1 in
	flink-s3-fs-*) package=s3${1##*-} ;;
	flink-gs-fs-hadoop) package=gs ;;
	flink-azure-fs-hadoop) package=azurefs ;;
	flink-oss-fs-hadoop) package=osshadoop ;;
	*) package= ;;
	esac
	for jar in "$target"/*/*.jar "$FLINK_LIB_DIR"/*.jar; do
		[ -f "$jar" ] || continue
		case ${jar##*/} in
		"$1".jar | "$1"-[0-9]*) return 0 ;;
		flink-dist* | flink-table* | flink-*-fs-*-[0-9]*) ;;
		*) [ -n "$package" ] && grep -qF "org/apache/flink/fs/$package/" "$jar" 2>/dev/null && return 0 ;;
		esac
	done
	return 1
}

# add PLUGIN [JAR]: links that jar, or else the version that exists.
add() {
	enabled "$1" && return 0
	for jar in "$FLINK_OPT_DIR/${2-}" "$FLINK_OPT_DIR/$1"-[0-9]*.jar "${WATERWHEEL_FETCHED_PLUGINS:-$FLINK_OPT_DIR}/$1"-[0-9]*.jar; do
		[ -f "$jar" ] || continue
		mkdir "$target/built-in-$1" && ln -s "$jar" "$target/built-in-$1/" || exit 1
		printf 'enabled %s\n' "$jar"
		return 0
	done
	return 1
}

missing() {
	have=
	for jar in "$FLINK_OPT_DIR"/flink-*-fs-*.jar; do
		[ -f "$jar" ] && have="$have ${jar##*/}"
	done
	printf 'ENABLE_BUILT_IN_PLUGINS: "%.80s" is not in %s. File systems there:%s\n' "$1" "$FLINK_OPT_DIR" "${have:- none}" >&2
	exit 1
}

has_s3() { enabled flink-s3-fs-hadoop || enabled flink-s3-fs-presto || enabled flink-s3-fs-native; }

rm -rf "$target"
mkdir -p "$target"
if [ -d "${FLINK_PLUGINS_DIR-}" ]; then
	cd "$FLINK_PLUGINS_DIR"
	for dir in * .[!.]* ..?*; do
		[ ! -d "$dir" ] || ln -s "$PWD/$dir" "$target/"
	done
fi

set -f # names are no patterns
IFS=";,$IFS"
for name in ${ENABLE_BUILT_IN_PLUGINS-}; do
	set +f
	plugin=${name%.jar}
	case $name in
	'') ;;
	*/*) missing "$name" ;;
	*) add "${plugin%%-[0-9]*}" "$name" || missing "$name" ;;
	esac
done
set +f

# Each S3 plugin also serves s3://, and Flink takes any of two. So a job that
# uses s3:// gets none beside the one that its image or its variable chose.
chosen=false
for scheme; do
	[ "$scheme" = s3 ] && has_s3 && chosen=true
done

# A missing default is no error: a connector may open the address by itself.
for scheme; do
	case $scheme in
	s3a) $chosen || enabled flink-s3-fs-native || add flink-s3-fs-hadoop ;;
	s3p) $chosen || add flink-s3-fs-presto ;;
	s3) has_s3 || add flink-s3-fs-hadoop || add flink-s3-fs-presto ;;
	gs) add flink-gs-fs-hadoop ;;
	abfs* | wasb*) add flink-azure-fs-hadoop ;;
	oss) add flink-oss-fs-hadoop ;;
	esac || printf 'no plugin for %s:// in %s\n' "$scheme" "$FLINK_OPT_DIR"
done
