package strom.client;

/** The statements of SQL that write rows. */
public enum Statement {
    INSERT,
    UPDATE,
    DELETE;

    /** Throws unless a table allows it. */
    public void check(TopicTable table) {
        if (this != INSERT && !table.isKeyed()) {
            throw new StromException(
                    this
                            + " needs a primary key, and "
                            + table
                            + " has none: its topic is not compacted.");
        }
        if (this == UPDATE && !table.declared().isEmpty()) {
            throw new StromException(
                    "UPDATE would lose the members that the JSON of "
                            + table
                            + " has besides the declared ones. `strom schema infer` gives the topic"
                            + " a schema.");
        }
        if (this == UPDATE && !table.mergeEngine().matches("|last|partial")) {
            throw new StromException(
                    "UPDATE needs strom.merge=last or partial, and "
                            + table
                            + " has "
                            + table.mergeEngine()
                            + ". Use INSERT.");
        }
        if (this == DELETE && !table.hasDeletes()) {
            throw new StromException(
                    "Rows of "
                            + table
                            + " cannot be deleted, because it has strom.deletes=refuse or ignore.");
        }
    }

    /** The error for an UPDATE of a field of the key. */
    public static StromException changedKey(TopicTable table, String column) {
        return new StromException(
                "UPDATE cannot change "
                        + column
                        + ", which is in the primary key of "
                        + table
                        + ". Insert the new row, and delete the old one.");
    }
}
