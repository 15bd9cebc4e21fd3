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
    /// With `isShortOfRoom` they wait for nothing, except in the object store.
    package func holdForTable(among tables: LakeTables, isShortOfRoom: Bool) {
        let position = position(among: tables)
        state.withLock { state in
            (state.tablePosition, state.isShortOfRoom) = (position, isShortOfRoom)
        }
    }

    /// How many of its stable offsets the topic's table lacks.
    package func lagOfTable(among tables: LakeTables) -> Int64 {
        let position = position(among: tables)
        return state.withLock { state in
            let next = max(state.resumption(of: position).position.nextOffset, state.startOffset)
            return max(state.lastStableOffset.rawValue - next.rawValue, 0)
        }
    }

    /// Where a table goes on in this log; after an unclean election that can take the epochs of the object store.
    package func resumption(of position: LakeTable.Position) throws(ReplicaError) -> TableResumption
    {
        let (local, start, uncleanEpoch) = state.withLock {
            ($0.resumption(of: position), $0.startOffset, $0.uncleanEpoch)
        }
        var found = local
        let next = local.position.nextOffset
        guard position.lastEpoch != .none, position.lastEpoch < uncleanEpoch, found.gapEnd == nil
        else { return found }
        _ = try firstDifferenceInTier(before: next) { epochs in
            let earlier = TableResumption(of: position, in: epochs.entries, from: start)
            if earlier.position.nextOffset < next { found = earlier }
            return earlier.position.nextOffset
        }
        return found
    }

    private func position(among tables: LakeTables) -> LakeTable.Position {
        tables[topic: topicID]?.pointer.position(partition.partition.rawValue) ?? .init()
    }
}

extension Replica.State {
    /// Retention and compaction leave the records from here on alone, because the topic's table lacks them.
    var heldStart: Offset {
        isShortOfRoom && !configuration.copiesToTier ? Offset(rawValue: .max) : tableEnd
    }

    /// The topic's table lacks the records from here on.
    ///
    /// Their tombstones stay even on a full disk, or an upsert table would keep the deleted rows for good.
    var tableEnd: Offset {
        guard configuration.table != nil else { return Offset(rawValue: .max) }
        return resumption(of: tablePosition).position.nextOffset
    }

    /// The tier may copy the records before it.
    ///
    /// Retention learns only from the epochs on the disks where a table must go on after an unclean election. So the new
    /// leader's records stay out of the tier, and thus on all disks, until the table has found them.
    var copyLimit: Offset {
        let known = max(tablePosition.lastEpoch, tier?.pointer?.lastEpoch ?? .none)
        return known < uncleanEpoch && !isShortOfRoom
            ? min(lastStableOffset, heldStart) : lastStableOffset
    }

    fileprivate func resumption(of position: LakeTable.Position) -> TableResumption {
        let epochs = log?.epochs.entries ?? [.init(epoch: leaderEpoch, startOffset: .zero)]
        return TableResumption(of: position, in: epochs, from: startOffset)
    }
}
