import KafkaMessages
import Syscalls
import Testing

@testable import MirrorCommands

@Suite struct DeletionDelayTests {
    private func due(
        _ delay: inout DeletionDelay, _ name: String, from old: String, to new: String?,
        at time: Int64
    ) -> Bool {
        var config = MirroredSettings.Config()
        (config.name, config.value) = (name, old)
        return !delay.due(
            new.map { [(name, $0)] } ?? [], of: "t", with: [config],
            at: Instant(nanoseconds: time * 1_000_000)
        ) { _ in }.isEmpty
    }

    @Test(arguments: [
        ("retention.ms", "-1", "9", false), ("retention.ms", "10", "9", false),
        ("retention.ms", "9", "10", true), ("retention.ms", "9", "-1", true),
        ("retention.bytes", "-1", "0", false), ("segment.ms", "10", "9", true),
        ("cleanup.policy", "compact", "compact, delete", false),
        ("cleanup.policy", "compact,delete", "delete", true),
    ])
    func `only changes that delete records wait`(
        name: String, old: String, new: String, isDue: Bool
    ) {
        var delay = DeletionDelay(milliseconds: 100)
        let first = due(&delay, name, from: old, to: new, at: 0)
        let later = due(&delay, name, from: old, to: new, at: 100)
        #expect(first == isDue)
        #expect(later)
    }

    @Test(arguments: [nil, "8"])
    func `a change that was undone or replaced waits anew`(between: String?) {
        var delay = DeletionDelay(milliseconds: 100)
        let results = [("9", 0), (between, 50), ("9", 120), ("9", 220)].map { value, time in
            due(&delay, "retention.ms", from: "-1", to: value, at: Int64(time))
        }
        #expect(results == [false, false, false, true])
    }
}
