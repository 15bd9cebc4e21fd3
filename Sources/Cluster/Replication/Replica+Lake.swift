package import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

extension Replica {
    /// Whether its topic has `strom.lake`.
    package var fillsTable: Bool { state.withLock { $0.configuration.table != nil } }

    /// Lets retention and compaction go up to the first record that the table lacks.
    ///
    /// With `unlessOnDisk` they wait for nothing, except in the object store.
    package func holdForTable(among tables: LakeTables, unlessOnDisk: Bool) {
        let position = position(among: tables)
        state.withLock { state in
            state.tablePosition = unlessOnDisk && !state.configuration.copiesToTier ? nil : position
        }
    }

    /// How many of its stable offsets the topic's table lacks.
    package func lagOfTable(among tables: LakeTables) -> Int64 {
        let position = position(among: tables)
        return state.withLock { state in
            let next = max(state.start(behind: position), state.startOffset)
            return max(state.lastStableOffset.rawValue - next.rawValue, 0)
        }
    }

    private func position(among tables: LakeTables) -> LakeTable.Position {
        tables[topic: topicID]?.pointer.position(partition.partition.rawValue) ?? .init()
    }
}

extension Replica.State {
    /// Retention and compaction leave the records from here on alone, because the topic's table lacks them.
    var heldStart: Offset {
        guard configuration.table != nil, let tablePosition else { return Offset(rawValue: .max) }
        return start(behind: tablePosition)
    }

    /// The position's offset, or where this log parts from the one that the table has read.
    fileprivate func start(behind position: LakeTable.Position) -> Offset {
        let parting =
            position.lastEpoch == .none
            ? startOffset
            : log?.epochs.endOffset(for: position.lastEpoch, logEnd: position.nextOffset)?
                .startOffset
        return min(position.nextOffset, max(parting ?? position.nextOffset, startOffset))
    }
}
