import Configuration
import Testing

@Suite struct MergeEngineTests {
    @Test func `an engine may be written with blanks and capitals`() {
        #expect(MergeEngine(" Partial ") == .fields([:]))
        #expect(MergeEngine("versioned: source.lsn") == .versioned(["source", "lsn"]))
        #expect(
            MergeEngine("aggregate: SUM(n), max( Seen )") == .fields(["n": .sum, "Seen": .max]))
    }

    @Test(arguments: [
        "", "newest", "last:n", "versioned", "versioned:a..b", "aggregate", "aggregate:avg(n)",
        "aggregate:sum(n),max(n)", "aggregate:sum(*)", "aggregate:sum(a.b)",
    ])
    func `what names no engine is refused`(text: String) {
        #expect(MergeEngine(text) == nil)
    }
}
