package io.kvorum.node;

/** What a start does about damaged files. */
enum StartMode {
    /** It fails. */
    PLAIN,
    /** It fails, and first reads the whole table, whose damage a plain start may not notice. */
    VERIFY,
    /** It salvages them, because an operator has asked for that. */
    SALVAGE,
    /** It salvages them by the node's own decision, and records that. */
    HEAL
}
