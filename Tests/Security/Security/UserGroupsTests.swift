import Testing

@testable import Security

@Suite struct UserGroupsTests {
    @Test(arguments: [
        "staff,the guests", "the guests; staff", "a|the guests|b", "[staff, the guests]",
        #"["the guests"]"#, "the guests",
    ])
    func `a string has the groups between its separators`(claim: String) {
        let groups = UserGroups([claim], in: claim)
        #expect(groups.parts(among: ["the guests", "guest", "he guests"]) == ["the guests"])
    }

    @Test func `an item of a list has no parts`() {
        #expect(UserGroups(["the guests"]).parts(among: ["guests"]) == [])
    }

    @Test func `a string that a separator has split is still there as a whole`() {
        #expect(UserGroups(["a", "b"], in: "a:b").parts(among: ["a:b"]) == ["a:b"])
    }

    @Test(arguments: [UserGroups(), UserGroups(["a,b"]), UserGroups(["a,b"], in: "a,b")])
    func `another node gets the same groups`(groups: UserGroups) {
        #expect(UserGroups(encoded: groups.encoded) == groups)
    }
}
