import Configuration
import KafkaProtocol
import LogEngine
import SimulationCore
import Syscalls
import Testing

@testable import LogFixtures

@Suite struct PartitionLogNewestTests {
    /// The base offsets of the batches in the newest; nil if there is none.
    private func newest(_ test: TestLog, from offset: Int64, maxBytes: Int = .max) throws
        -> [Int64]?
    {
        try test.log.newest(from: Offset(rawValue: offset), maxBytes: maxBytes).map { slice in
            try headers(of: slice).map(\.baseOffset.rawValue)
        }
    }

    @Test func `readers go on from where the log ended when they read last`() throws {
        let test = try TestLog()
        try test.append(2)
        #expect(try newest(test, from: 0) == nil)
        #expect(try newest(test, from: 2) == nil)
        try test.append(2)
        try test.append(1)
        #expect(try newest(test, from: 2) == [2, 4])
        try test.append(3)
        #expect(try newest(test, from: 5) == [5])
        #expect(try newest(test, from: 2) == [2, 4, 5])
        #expect(try newest(test, from: 2, maxBytes: 200) == nil)
        for offset in [.min, -1, 0, 3, 4, 8, 9, .max] as [Int64] {
            #expect(try newest(test, from: offset) == nil)
        }
    }

    @Test func `batches that are held are not among the newest`() throws {
        let test = try TestLog { $0.preallocate = true }
        try test.append()
        #expect(try newest(test, from: 1) == nil)
        try test.append()
        try test.append(policy: .held)
        #expect(try newest(test, from: 1) == [1])
        #expect(try newest(test, from: 2) == nil)
        try test.log.writeHeld()
        #expect(try newest(test, from: 2) == [2])
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func `the newest batches are what a search finds, across rolls and truncations`(seed: UInt64)
        throws
    {
        let test = try TestLog(seed: seed)
        var random = SeededGenerator(seed: seed)
        var found = 0
        for _ in 0..<60 {
            try test.append(bytes: .random(in: 1...300, using: &random))
            if Int.random(in: 0..<8, using: &random) == 0 {
                let end = max(test.log.endOffset.rawValue - 3, 0)
                try test.log.truncate(to: Offset(rawValue: end), now: test.now)
            }
            let end = test.log.endOffset
            for offset in (max(end.rawValue - 6, 0)...end.rawValue).map({ Offset(rawValue: $0) }) {
                guard let newest = test.log.newest(from: offset, maxBytes: .max) else { continue }
                let searched = try test.log.view().slice(
                    from: offset, upTo: end, maxBytes: .max, wholeFirstBatch: true)
                #expect(searched?.end == end)
                #expect(searched?.batches.offset == newest.offset)
                #expect(searched?.batches.count == newest.count)
                found += 1
            }
        }
        #expect(found > 30)
    }
}
