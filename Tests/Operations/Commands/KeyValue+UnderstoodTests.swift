import Testing

@testable import Commands

struct KeyValueUnderstoodTests {
    @Test(arguments: [
        ("retention.ms=7d", "604800000"), ("retention.ms=604800000", "604800000"),
        ("retention.ms=-1", "-1"), ("retention.ms=soon", "soon"), ("cleanup.policy=1d", "1d"),
        ("segment.bytes=1GiB", "1073741824"), ("segment.bytes=1.5", "1.5"),
    ])
    func `a duration is a value in milliseconds, and a size in bytes`(
        setting: String, value: String
    ) {
        #expect(KeyValue(argument: setting)?.withoutUnit.value == value)
    }

    @Test(arguments: [
        ("groups=debug", "DEBUG"), ("groups=Warning", "WARN"), ("root=INFO", "INFO"),
    ])
    func `a log level need not be in capitals`(setting: String, value: String) {
        #expect(KeyValue(argument: setting)?.withLogLevel.value == value)
    }
}
