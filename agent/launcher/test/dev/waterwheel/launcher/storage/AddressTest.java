package dev.waterwheel.launcher.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.waterwheel.launcher.SharedCases;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.core.fs.Path;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Holds the cases that Go shares against {@link Address}, and against Flink's own reading of a path. */
class AddressTest {
    @TestFactory
    Stream<DynamicTest> spellings() throws IOException {
        return SharedCases.of("addresses.json", "spellings")
                .map(c -> dynamicTest(c.toString(), () -> {
                    String text = c.get("text").asText();
                    String want = c.get("address").asText();
                    Optional<Address> address = Address.parse(text);
                    assertEquals(want, address.map(Address::toString).orElse(""));
                    assertEquals(
                            c.path("checkpoint").asLong(-1),
                            address.map(Address::checkpointNumber).orElse(-1L));
                    assertEquals(c.path("flink").asText(want), asFlinkPrints(text));
                }));
    }

    /** Go's answer is right if Flink's Path reaches the directory from the address by the same names. */
    @TestFactory
    Stream<DynamicTest> below() throws IOException {
        return SharedCases.of("addresses.json", "below")
                .map(c -> dynamicTest(c.toString(), () -> {
                    Optional<Address> address = Address.parse(c.get("address").asText());
                    Optional<Address> directory = Address.parse(c.get("dir").asText());
                    String rest = address.isPresent() && directory.isPresent()
                            ? namesBetween(directory.get(), address.get())
                            : "";
                    assertEquals(c.get("rest").asText(), rest);
                }));
    }

    private static String asFlinkPrints(String text) {
        try {
            return new Path(text).toString();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static String namesBetween(Address directory, Address address) {
        String names = "";
        for (Path at = new Path(address.toString()); at.getParent() != null; at = at.getParent()) {
            names = names.isEmpty() ? at.getName() : at.getName() + "/" + names;
            if (Address.of(at.getParent()).equals(directory)) {
                return names;
            }
        }
        return "";
    }
}
