import Testing

@Suite struct SettingsTests {
    @Test func `a setting comes from the narrowest scope`() {
        var topic = RegistryTopic()
        topic.expect([
            ("PUT /config/:.__GLOBAL:", #"{"compatibility":"FULL"}"#, "FULL"),
            ("GET /config/:.c:a?defaultToGlobal=true", "", #"{"compatibilityLevel":"FULL"}"#),
            ("PUT /contexts/c/config", #"{"compatibility":"NONE"}"#, "NONE"),
            ("GET /config/:.c:a?defaultToGlobal=true", "", "NONE"),
            ("GET /config/a?defaultToGlobal=true", "", "FULL"),
            ("PUT /config", #"{"compatibility":"x"}"#, "42203"),
            ("GET /mode/a", "", "40409"),
        ])
    }
}
