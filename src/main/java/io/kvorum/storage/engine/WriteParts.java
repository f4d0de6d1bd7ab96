package io.kvorum.storage.engine;

import io.kvorum.storage.metadata.PromiseFloor;
import io.kvorum.storage.table.Store;

/** The parts of the engine that both {@link Appender} and {@link DurableAcceptor} need to check and build a key's next record. */
record WriteParts(
        EngineState state,
        Store store,
        Minter minter,
        RecordLimits limits,
        Capacity capacity,
        PromiseFloor promiseFloor,
        UnsyncedPromises unsynced) {}
