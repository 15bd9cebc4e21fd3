import Configuration
import Testing

struct TopicSettingsCheckingTests {
    @Test func `an unknown key is refused, with the one that was perhaps meant`() {
        #expect(throws: SettingError.unknown("retension.ms", suggestion: "retention.ms")) {
            try TopicSettings.check(["retension.ms": "1"])
        }
    }

    @Test func `a retention in another unit is not taken for one in milliseconds`() {
        #expect(throws: SettingError.unknown("retention.hrs", suggestion: nil)) {
            try TopicSettings.check(["retention.hrs": "168"])
        }
    }

    @Test func `a null value is refused`() {
        #expect {
            try TopicSettings.check(["retention.ms": nil])
        } throws: { error in
            (error as? SettingError)?.message.contains("retention.ms") == true
        }
    }

    @Test func `appending to a list begins with what holds`() throws {
        let appended = try TopicSettings.apply(
            [ConfigChange("cleanup.policy", .append, "compact")], to: [:])
        #expect(appended == ["cleanup.policy": "delete,compact"])
        let left = try TopicSettings.apply(
            [ConfigChange("cleanup.policy", .subtract, "delete")], to: appended)
        #expect(left == ["cleanup.policy": "compact"])
    }
}
