import Testing

@testable import ClusterReplication

@Suite struct ReplicaProgressTests {
    @Test func `it grows by what is committed`() {
        var progress = ReplicaProgress()
        progress.beginSync(of: 100)
        progress.commit(written: 30)
        #expect(progress.total == 30)
        progress.endSync()
        progress.commit(written: nil)
        #expect(progress.total == 100)
    }

    @Test func `every other change counts as more than a fetch can wait for`() {
        var progress = ReplicaProgress()
        progress.commit(written: 50)
        progress.noteChange()
        #expect(progress.total == 50 + 1 << 32)
        // The high watermark has moved over records that lay there from the start.
        progress.commit(written: 50)
        #expect(progress.total == 50 + 2 << 32)
    }
}
