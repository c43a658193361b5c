package dev.waterwheel.sql;

import dev.waterwheel.sql.detour.Cells;
import dev.waterwheel.sql.trial.Request;
import dev.waterwheel.sql.trial.Trial;

/** The program of a try. Its arguments are the statements and a {@link Request}. */
public final class Try {
    private Try() {}

    public static void main(String[] args) throws Exception {
        Trial.run(Cells.JSON.readTree(args[0]), Cells.JSON.readValue(args[1], Request.class));
    }
}
