internal import ClusterBroker
internal import ClusterReplication
internal import KafkaMessages
internal import KafkaProtocol
internal import KeyIndex
internal import LogEngine
internal import ServiceMessages
internal import Syscalls

/// IX1: a lookup gives what a consumer of the leader's committed records keeps, and has read all that was stable when it
/// began.
///
/// All of it runs in the world's one thread.
final class LookupChecker: @unchecked Sendable {
    private let checkers: RecordCheckers
    /// The partitions whose answers were compared with their whole logs.
    var compared: Set<Int32> = []
    /// How many keys were compared.
    private(set) var keyCount: Int = 0

    init(reportingTo checkers: RecordCheckers) { self.checkers = checkers }

    /// Asks a leader for the keys below a number, and for those whose header has a tag.
    func ask(_ life: SimulatedProcess, about replica: Replica, keysBelow end: Int, tag: UInt8) {
        var request = LookUpKeysRequest()
        request.topic = replica.partition.topic
        request.partitions = [replica.partition.partition.rawValue]
        request.field = "headers.tag"
        request.term = [tag]
        request.timeoutMs = 1000
        request.keys = (0..<min(end, LookUpKeysRequest.maxKeys)).map {
            WantedKey(Array("\($0)".utf8))
        }
        let begun = replica.status
        for limit in [0, LookUpKeysRequest.maxKeys] {
            request.limit = Int32(limit)
            life.broker.service(IndexService.self)?.answer(request, on: life.broker.core) {
                [self, request] answer in
                guard answer.errorCode == 0, let log = try? NewestRecords(of: replica) else {
                    return
                }
                let now = replica.status
                let next = Offset(rawValue: answer.partitions[0].nextOffset)
                if now.leaderEpoch == begun.leaderEpoch, next < begun.lastStableOffset {
                    checkers.report(
                        "IX1", "a look-up ends at \(next), before \(begun.lastStableOffset)")
                }
                guard limit == 0 else { return check(listed: answer, tag, log, before: next) }
                check(FoundKey.all(of: request, in: [answer]), tag, log, before: next)
                if next >= now.lastStableOffset { compared.insert(request.partitions[0]) }
            }
        }
    }

    private func check(_ all: [FoundKey], _ tag: UInt8, _ log: NewestRecords, before next: Offset) {
        for found in all {
            let key = String(decoding: found.key, as: UTF8.self)
            let newest = log.byKey[key]
            guard newest?.offset ?? .none < next else { continue }
            var given: NewestRecords.Newest?
            for hit in found.hits {
                _ = Record.show(key: found.key, body: hit.body) {
                    given = .init($0, at: Offset(rawValue: hit.offset))
                }
            }
            keyCount += 1
            let wanted = newest?.value == nil ? nil : newest
            let hasTag = wanted?.headers.contains([tag]) == true
            guard given != wanted || (found.current != nil) != hasTag else { continue }
            checkers.report(
                "IX1",
                "key \(key) is found at \(found.hits.map(\.offset)), and the log has it at \(wanted?.offset ?? .none)"
            )
        }
    }

    private func check(
        listed answer: LookUpKeysResponse, _ tag: UInt8, _ log: NewestRecords, before next: Offset
    ) {
        let listed = Set(answer.keys.map { String(decoding: $0.key, as: UTF8.self) })
        for (key, newest) in log.byKey where newest.offset < next && newest.value != nil {
            guard newest.headers.contains([tag]), !listed.contains(key) else { continue }
            checkers.report("IX1", "key \(key) at \(newest.offset) is not listed for its tag")
        }
    }
}
