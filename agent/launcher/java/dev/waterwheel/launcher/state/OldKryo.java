package dev.waterwheel.launcher.state;

import static dev.waterwheel.internals.GraphMembers.KRYO_DATA;
import static dev.waterwheel.internals.GraphMembers.KRYO_TYPE;

import dev.waterwheel.internals.Fields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.api.java.typeutils.runtime.kryo.KryoSerializerSnapshot;

/**
 * What Flink 2 makes of state that Flink 1 wrote with Kryo. Flink accepts the header, although its newer Kryo encodes much
 * differently: a collection loses its last element, and a double gets another value, without an error.
 */
public final class OldKryo {
    /** Flink 2 has serializers of its own for fields of these types, and they refuse the state of Kryo. */
    private static final Set<Class<?>> COLLECTIONS = Set.of(List.class, Map.class, Set.class, Collection.class);

    /** Not among them: short, char, float and double, whose bytes are in another order. */
    private static final Set<Class<?>> ALIKE = Set.of(
            boolean.class,
            byte.class,
            int.class,
            long.class,
            Boolean.class,
            Integer.class,
            Long.class,
            String.class,
            byte[].class,
            int[].class,
            long[].class,
            String[].class);

    private OldKryo() {}

    /** A type that the serializers wrote with Kryo, and that is not known to be read rightly. */
    public static Optional<Class<?>> unsafeType(List<TypeSerializerSnapshot<?>> serializers) {
        return Fields.find(serializers, KryoSerializerSnapshot.class::isInstance).stream()
                .<Class<?>>map(kryo -> KRYO_TYPE.get(KRYO_DATA.get(kryo)))
                .filter(type -> !isFlat(type))
                .max(Comparator.comparing(OldKryo::hasOwnSerializerNow));
    }

    public static boolean hasOwnSerializerNow(Class<?> type) {
        return COLLECTIONS.contains(type);
    }

    /** Kryo writes such a class field by field, and both of its versions write each of these fields alike. */
    private static boolean isFlat(Class<?> type) {
        if (Modifier.isAbstract(type.getModifiers()) || type == Object.class) {
            return false;
        }
        for (Class<?> owner = type; owner != Object.class; owner = owner.getSuperclass()) {
            if (owner.getName().startsWith("java.") || owner.getName().startsWith("scala.")) {
                return false;
            }
        }
        return Fields.of(type).stream().map(Field::getType).allMatch(field -> field.isEnum() || ALIKE.contains(field));
    }
}
