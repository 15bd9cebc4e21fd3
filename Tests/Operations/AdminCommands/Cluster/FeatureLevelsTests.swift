import Testing

@testable import AdminCommands
@testable import Commands

struct FeatureLevelsTests {
    @Test(arguments: [
        "group.version", "group.version=one", "group.version=-1", "group.version=99999",
    ])
    func `a level is a small number`(wanted: String) {
        #expect(FeatureLevel(argument: wanted) == nil)
    }

    @Test(arguments: [
        ["upgrade", "--feature", "a=1", "--release-version", "4.0"], ["downgrade"],
        ["upgrade", "--release-version", "2.8"],
    ])
    func `what makes no sense is a mistake of usage`(arguments: [String]) {
        #expect(throws: (any Error).self) { try Root.parsed(["cluster"] + arguments) }
    }
}
