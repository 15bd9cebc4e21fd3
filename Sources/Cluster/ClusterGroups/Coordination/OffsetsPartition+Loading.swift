package import ClusterCoordination
import ClusterReplication
package import Syscalls

/// Rebuilds the groups and offsets from the log when this broker becomes the partition's leader.
///
/// The replay runs without the lock, and its result is installed in one step unless the leadership has ended.
extension OffsetsPartition {
    /// Replays the whole log, and then starts serving its groups.
    ///
    /// If the log cannot be read, its groups have no coordinator until a later load succeeds.
    package func load(now: Instant) throws(LoadFailure) {
        do throws(LoadFailure) {
            serve(try loaded(), now)
        } catch {
            state.withLock { state in
                if state.phase == .loading { state.phase = .unread }
            }
            throw error
        }
    }

    private func loaded() throws(LoadFailure) -> LoadedGroups {
        var loaded = LoadedGroups()
        _ = try replica.replay { slice, offset throws(LoadFailure) in
            try loaded.replay(slice, from: offset)
        }
        return loaded
    }

    /// Whether the broker leads the partition no more.
    package var isClosed: Bool { state.withLock { $0.phase == .closed } }

    /// Serves at once where the log holds nothing.
    ///
    /// - Returns: false where there is something to load.
    package func serveIfEmpty() -> Bool {
        let status = replica.status
        guard status.isOnline, status.startOffset == status.endOffset else { return false }
        state.withLock { $0.phase = .serving }
        return true
    }

    /// Stops serving, and wakes the waiting requests so that they look for the new coordinator.
    package func close() {
        let watches = state.withLock { state in
            state.phase = .closed
            return state.waiting.values.compactMap(\.watch)
        }
        tell(watches)
    }

    private func serve(_ loaded: LoadedGroups, _ now: Instant) {
        state.withLock { state in
            guard state.phase != .closed else { return }
            state.offsets = loaded.offsets
            for (id, value) in loaded.classic {
                state.groups[id] = .classic(
                    ClassicGroup(id: id, settings: settings.classic, loaded: value, now: now))
            }
            for (id, var group) in loaded.consumers {
                group.use(settings.consumer)
                group.beginService(now: now)
                state.groups[id] = .consumer(group)
            }
            for (id, var group) in loaded.streams {
                group.beginService(settings.streams, now: now)
                state.groups[id] = .streams(group)
            }
            for id in loaded.offsets.groups where state.groups[id] == nil {
                state.groups[id] = .classic(ClassicGroup(id: id, settings: settings.classic))
            }
            // A Strom version without share groups may have reused the id of a Kafka share group; the other group wins.
            for (id, var group) in loaded.shares where state.groups[id] == nil {
                group.roster.settings.sessionTimeoutMs = settings.shareSessionTimeoutMs
                group.roster.beginService(now: now)
                state.groups[id] = .share(group)
            }
            state.updateDeadline()
            updateLedgerAfterLoading(&state)
            state.phase = .serving
        }
    }
}
