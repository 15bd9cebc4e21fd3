import Configuration
import KafkaProtocol
import Syscalls
import Testing

@testable import LogEngine
@testable import LogFixtures

struct BatchRetentionTests {
    @Test func `a copied tombstone or marker stays for delete.retention.ms after older records go`()
        throws
    {
        let leader = try CompactionWorld { $0.deleteRetentionMs = 1000 }
        let follower = try CompactionWorld { $0.deleteRetentionMs = 1000 }
        let writer = CompactionWorld.Writer(id: 7, sequence: 0, isTransactional: true)
        for world in [leader, follower] {
            try world.put("a1")
            try world.put("b1", from: writer)
        }
        try leader.put("a")
        try leader.end(writer, commits: false)
        try leader.put("c1", from: .init(id: 7, sequence: 1, isTransactional: true))
        try leader.end(writer, commits: true)
        // The second round finds nothing left of the transaction, and gives its marker a horizon.
        for record in ["z1", "z2"] {
            try leader.put(record)
            try leader.roll()
            try leader.compact()
        }
        let time = leader.test.now.rawValue + 5000
        follower.test.now = Timestamp(rawValue: time)
        try leader.forEachBatch { batch in
            guard batch.header.baseOffset >= follower.test.log.endOffset else { return }
            try follower.test.log.append(copiesOf: batch.bytes, now: follower.test.now)
        }

        func compactFollower(after milliseconds: Int64) throws -> String {
            follower.test.now = Timestamp(rawValue: time + milliseconds)
            try follower.put("z3")
            try follower.roll()
            try follower.compact()
            return try follower.shown()
        }
        #expect(try compactFollower(after: 0) == "2:a 3:! 4:c1 5:! 8:z3")
        #expect(try compactFollower(after: 999) == "2:a 3:! 4:c1 5:! 9:z3")
        #expect(try compactFollower(after: 1000) == "4:c1 5:! 10:z3")
    }
}
