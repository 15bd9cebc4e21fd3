import ClusterShares
import KafkaProtocol
import SimulationCore
import Syscalls
import Testing

@testable import Queues

@Suite struct InFlightRecordsTests {
    /// A share partition of a log whose batches have ten records.
    private struct Queue {
        var now = Instant.now()
        var inFlight: InFlightRecords

        init(_ rules: DeliveryRules = DeliveryRules()) {
            inFlight = InFlightRecords(start: 0, [], rules)
        }

        @discardableResult
        mutating func fetch(_ count: Int64, by member: Int = 1, isExact: Bool = false)
            -> [AcquiredRange]
        {
            guard let wanted = inFlight.offsets(for: count) else { return [] }
            let batches = stride(from: wanted.lowerBound / 10 * 10, to: wanted.upperBound, by: 10)
                .map { $0..<$0 + 10 }
            let demand = Demand(
                owner: LockOwner(number: member), maxRecords: count, batchSize: 500,
                isExact: isExact)
            return inFlight.acquire(batches, readFor: wanted, demand, now: now)
        }

        mutating func say(
            _ kind: RecordVerdict.Kind, _ offsets: Range<Int64>..., by member: Int = 1
        ) throws(ShareFailure) {
            try inFlight.acknowledge(
                offsets.map { RecordVerdict(kind, $0) }, by: LockOwner(number: member), now: now)
            _ = inFlight.decide(giveUps: .max, now: now)
        }

        mutating func pass(_ milliseconds: Int64) {
            now = now.advanced(byMilliseconds: milliseconds)
            inFlight.expire(now: now)
        }
    }

    @Test func `a fetch gets its last batch whole, unless it wants an exact number`() {
        var queue = Queue()
        #expect(queue.fetch(15).map(\.offsets) == [0..<20])
        #expect(queue.fetch(15, by: 2, isExact: true).map(\.offsets) == [20..<35])
        #expect(queue.fetch(1, by: 3).map(\.offsets) == [35..<40])
    }

    @Test func `verdicts of which one is about another member's record change nothing`() {
        var queue = Queue()
        queue.fetch(10)
        queue.fetch(10, by: 2)
        let failure = #expect(throws: ShareFailure.self) { try queue.say(.accept, 0..<5, 9..<11) }
        #expect(failure?.code == .invalidRecordState)
        #expect(queue.inFlight.revision == 0)
    }

    @Test func `a lock expires, unless it is renewed`() throws {
        var queue = Queue()
        queue.fetch(10)
        queue.pass(29_999)
        try queue.say(.renew, 0..<4)
        queue.pass(1)
        #expect(queue.fetch(1, by: 2) == [AcquiredRange(offsets: 4..<10, deliveryCount: 2)])
    }

    @Test func `a record that crashes its consumers is given up alone`() throws {
        var queue = Queue(DeliveryRules(maxLocks: 100))
        while queue.inFlight.records.start < 100 {
            let ranges = queue.fetch(100).map(\.offsets)
            try #require(!ranges.isEmpty)
            for offsets in ranges {
                try queue.say(ranges.contains { $0.contains(33) } ? .release : .accept, offsets)
            }
        }
        #expect(queue.inFlight.exhaustedCount == 1)
    }

    @Test func `a record is given up only by the rules that were confirmed afterwards`() {
        var queue = Queue(DeliveryRules(deliveryLimit: 1))
        queue.fetch(10)
        queue.pass(30_000)
        #expect(queue.inFlight.next == 10)
        #expect(queue.inFlight.takeChanges(stateEpoch: 0).batches.isEmpty)
        queue.inFlight.rules.deliveryLimit = 2
        _ = queue.inFlight.decide(giveUps: 1, now: queue.now)
        #expect(queue.inFlight.next == 0)
        #expect(queue.inFlight.exhaustedCount == 0)
    }

    @Test func `the delay doubles up to its maximum`() throws {
        var queue = Queue(DeliveryRules(backoffMs: 100, maxBackoffMs: 300))
        for delay: Int64 in [100, 200, 300, 300] {
            queue.fetch(1, isExact: true)
            try queue.say(.release, 0..<1)
            queue.pass(delay - 1)
            #expect(queue.inFlight.next == 1)
            queue.pass(1)
            #expect(queue.inFlight.next == 0)
        }
    }

    @Test(arguments: [(0, nil), (100, 100)] as [(Int64, Int64?)])
    func `an old record stops a queue only if that has no delays`(backoffMs: Int64, next: Int64?)
        throws
    {
        var queue = Queue(DeliveryRules(maxLocks: 100, backoffMs: backoffMs))
        #expect(queue.fetch(500).map(\.offsets) == [0..<100])
        try queue.say(.accept, 1..<100)
        #expect(queue.inFlight.next == next)
    }

    @Test func `a delivery of which nobody was told does not count`() {
        var queue = Queue()
        let ranges = queue.fetch(10)
        queue.inFlight.undo(ranges, of: LockOwner(number: 1))
        #expect(queue.fetch(10, by: 2) == ranges)
    }

    @Test func `released records that compaction has removed are finished`() throws {
        var queue = Queue()
        queue.fetch(10)
        try queue.say(.release, 0..<10)
        let demand = Demand(
            owner: LockOwner(number: 1), maxRecords: 10, batchSize: 10, isExact: false)
        #expect(
            queue.inFlight.acquire([9000..<9001], readFor: 0..<9001, demand, now: queue.now).map(
                \.offsets) == [9000..<9001])
        #expect(queue.inFlight.records.start == 9000)
    }

    @Test(arguments: 0..<20 as Range<UInt64>)
    func `what is stored has exactly the finished records`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var queue = Queue(DeliveryRules(deliveryLimit: 1000, maxLocks: 100))
        var (accepted, stored): (Set<Int64>, [StateBatch]) = ([], [])
        for _ in 0..<60 {
            for offset in queue.fetch(random.pick([1, 7, 30]), isExact: random.happens(0.5))
                .flatMap(\.offsets)
            {
                try #require(!accepted.contains(offset))
                let kind = random.pick([RecordVerdict.Kind.accept, .accept, .release, .renew])
                try queue.say(kind, offset..<offset + 1)
                if kind == .accept { accepted.insert(offset) }
            }
            queue.pass(8000)
            let changes = queue.inFlight.takeChanges(stateEpoch: 0)
            stored += changes.batches
            let loaded = InFlightRecords(
                start: changes.startOffset, stored, queue.inFlight.rules)
            let finished = loaded.records.runs.filter(\.delivery.isFinished).flatMap(\.offsets)
            try #require(Set(finished).union(0..<changes.startOffset) == accepted)
            try #require(changes.deliveryCompleteCount == finished.count)
            if random.happens(0.2) { queue.inFlight = loaded }
        }
    }

    @Test func `an extension holds the locks of one member for so much longer`() {
        var queue = Queue(DeliveryRules(lockMs: 1000))
        queue.fetch(10)
        queue.fetch(10, by: 2)
        queue.inFlight.extendLocks(of: LockOwner(number: 1), byMilliseconds: 500)
        queue.pass(1499)
        #expect(queue.fetch(10, by: 3).map(\.offsets) == [10..<20])
        queue.pass(1)
        #expect(queue.fetch(10, by: 3).map(\.offsets) == [0..<10])
    }

    @Test func `a group without renewals refuses all verdicts that come with one`() throws {
        var queue = Queue(DeliveryRules(allowsRenewal: false))
        queue.fetch(10)
        let verdicts = [RecordVerdict(.accept, 0..<5), RecordVerdict(.renew, 5..<10)]
        #expect(throws: ShareFailure.self) {
            try queue.inFlight.acknowledge(verdicts, by: LockOwner(number: 1), now: queue.now)
        }
        #expect(queue.inFlight.records.start == 0)
        try queue.say(.accept, 0..<10)
        #expect(queue.inFlight.records.start == 10)
    }
}
