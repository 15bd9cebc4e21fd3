import Testing

@testable import Configuration

@Suite struct SkippedChangesTests {
    private let first = SkippedChanges(at: 3, reason: "it is no JSON")

    @Test func `later changes add to the count, and the first keeps its reason`() {
        #expect(
            SkippedChanges(at: 7, reason: "other").following(first).text == "3 7 2 it is no JSON")
    }

    @Test func `a page that is merged again is not counted twice`() {
        let both = SkippedChanges(at: 7, reason: "other").following(first)
        #expect(both.following(first) == both)
    }

    @Test func `its text can be read again`() {
        #expect(SkippedChanges(first.text) == first)
        #expect(SkippedChanges("3 x 1 reason") == nil)
    }
}
