import Testing

@testable import AdminCommands
@testable import Commands

struct KeyValueUnderstoodTests {
    @Test(arguments: [
        ("retention.ms=7d", "604800000"), ("retention.ms=604800000", "604800000"),
        ("retention.ms=-1", "-1"), ("retention.ms=soon", "soon"), ("cleanup.policy=1d", "1d"),
    ])
    func `a duration is a value in milliseconds`(setting: String, value: String) {
        #expect(KeyValue(argument: setting)?.withMilliseconds.value == value)
    }

    @Test(arguments: [
        ("groups=debug", "DEBUG"), ("groups=Warning", "WARN"), ("root=INFO", "INFO"),
    ])
    func `a log level need not be in capitals`(setting: String, value: String) {
        #expect(KeyValue(argument: setting)?.withLogLevel.value == value)
    }
}
