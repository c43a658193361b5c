CREATE TABLE waterwheel_hub (
    one        boolean PRIMARY KEY DEFAULT true CHECK (one),
    keys       text NOT NULL,
    schema     integer NOT NULL,
    commits    bigint NOT NULL DEFAULT 0,
    lost       boolean NOT NULL,
    leader     text NOT NULL DEFAULT '',
    agents     text NOT NULL DEFAULT '',
    admin      text NOT NULL DEFAULT '',
    lease_end  timestamptz NOT NULL DEFAULT 'epoch',
    previous   text NOT NULL DEFAULT '',
    since      bigint NOT NULL DEFAULT 0,
    pruned     bigint NOT NULL DEFAULT 0,
    prune_next bigint NOT NULL DEFAULT 0,
    prune_at   timestamptz NOT NULL DEFAULT 'epoch'
);

-- A row without a value tells standbys of a deletion. It stays for at least an hour.
CREATE TABLE waterwheel_rows (
    tbl     text COLLATE "C" NOT NULL,
    key     bytea NOT NULL,
    written bigint NOT NULL DEFAULT 0,
    value   bytea,
    PRIMARY KEY (tbl, key)
);
CREATE INDEX ON waterwheel_rows (written);
CREATE INDEX ON waterwheel_rows (written) WHERE value IS NULL;

-- Its plans are kept, so they must not be those for the empty table of a new hub.
CREATE FUNCTION waterwheel_commit(writer text, after bigint, kinds text[], tbls text[], froms bytea[], tos bytea[], vals bytea[])
RETURNS boolean LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
    hub waterwheel_hub;
    c   record;
BEGIN
    UPDATE waterwheel_hub SET commits = after + 1 WHERE one AND leader = writer AND commits = after RETURNING * INTO hub;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    IF current_setting('synchronous_commit') IN ('off', 'local') THEN
        PERFORM set_config('synchronous_commit', 'on', true);
    END IF;
    FOR c IN SELECT * FROM unnest(kinds, tbls, froms, tos, vals) AS u (kind, tbl, first, bound, value) LOOP
        CASE c.kind
        WHEN 'put', 'add' THEN
            INSERT INTO waterwheel_rows AS r VALUES (c.tbl, c.first, hub.commits, c.value)
            ON CONFLICT (tbl, key) DO UPDATE SET written = excluded.written, value = excluded.value
            WHERE c.kind = 'put' OR r.value IS NULL;
        WHEN 'delete' THEN
            UPDATE waterwheel_rows SET written = hub.commits, value = NULL WHERE tbl = c.tbl AND key = c.first AND value IS NOT NULL;
        WHEN 'trim' THEN
            DELETE FROM waterwheel_rows WHERE tbl = c.tbl AND key >= c.first AND key < c.bound;
        END CASE;
    END LOOP;
    IF hub.prune_at < now() THEN
        DELETE FROM waterwheel_rows WHERE value IS NULL AND written <= hub.prune_next;
        UPDATE waterwheel_hub SET pruned = prune_next, prune_next = commits, prune_at = now() + interval '1 hour' WHERE one;
    END IF;
    RETURN true;
END $$;
