import Testing
import UserInput

@testable import Administration

struct KafkaReleaseTests {
    /// What `kafka-features version-mapping` prints.
    @Test(
        arguments: [
            ("4.4", 33, 1, 2), ("4.3", 30, 1, 2), ("4.2", 29, 1, 2), ("4.1", 27, 1, 2),
            ("4.0", 25, 1, 2),
            ("4.0.1", 25, 1, 2),
            ("4.0-IV0", 22, 1, 0), ("3.9", 21, 0, 0), ("3.7-IV2", 17, 0, 0), ("3.3", 7, 0, 0),
        ] as [(String, Int16, Int16, Int16)])
    func `a release has its levels`(
        text: String, metadata: Int16, group: Int16, transaction: Int16
    ) throws {
        let levels = try KafkaRelease(text).levels
        #expect(levels["metadata.version"] == metadata)
        #expect(levels["group.version"] == group)
        #expect(levels["transaction.version"] == transaction)
    }

    @Test(arguments: ["", "4", "3.2", "4.9", "4.0-IV9", "4.0-", "latest"])
    func `an unknown release is an error`(text: String) {
        #expect(throws: InputError.self) { try KafkaRelease(text) }
    }
}
