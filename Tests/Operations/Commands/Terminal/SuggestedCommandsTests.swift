import Testing

@testable import Commands

struct SuggestedCommandsTests {
    private let suggested = SuggestedCommands(
        root: Root.self, clusterOptions: " -b x", registryOption: " --registry y")

    @Test(arguments: [
        (
            "`strom topic list`, `strom acl list`.",
            "`strom topic list -b x`, `strom acl list -b x`."
        ),
        ("`strom group describe -- -a`", "`strom group describe -b x -- -a`"),
        ("`strom group describe 'a -- b'`", "`strom group describe 'a -- b' -b x`"),
        ("`strom schema list`", "`strom schema list -b x --registry y`"),
    ])
    func `a command that talks to the cluster gets its options`(text: String, completed: String) {
        #expect(suggested.completed(text) == completed)
    }

    @Test(arguments: [
        "`strom cert create`", "`strom topic`", "strom topic list",
        "`strom profile set a`", "`strom topic list",
    ])
    func `other text stays as it is`(text: String) {
        #expect(suggested.completed(text) == text)
    }
}
