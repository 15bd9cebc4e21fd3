import KafkaClient
import Testing

@testable import AdminCommands
@testable import Commands

struct ReplicaDirectoriesTests {
    @Test(arguments: [
        ("/b", "", "replica t-0-1 completed successfully"), ("/a", "/b", "still in progress"),
        ("/a", "", "is not being moved from log dir /a to /b"),
        ("/a", "/c", "to log dir /c instead of /b"), ("", "", "not found in any live log dir"),
    ])
    func `a move between directories has Kafka's words`(now: String, next: String, words: String) {
        let replica = ReplicaName(PartitionName("t", 0), on: 1)
        let directories = ReplicaDirectories(
            current: now.isEmpty ? [:] : [replica: now],
            future: next.isEmpty ? [:] : [replica: next])
        #expect(directories.state(of: replica, movingTo: "/b").contains(words))
    }
}
