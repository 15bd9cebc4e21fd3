import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata

@Suite struct ImageNotesTests {
    private func image(endingAt end: Int64) -> MetadataImage {
        var image = MetadataImage(clusterID: "c")
        image.end = Offset(rawValue: end)
        return image
    }

    @Test func `an older image neither shows nor removes a note`() {
        let notes = ImageNotes<String>()
        let old = image(endingAt: 5)
        let new = image(endingAt: 9)
        notes.add("t", in: new)
        notes.add("t", in: old)
        #expect(notes.keys(in: old).isEmpty)
        notes.remove("t", in: old)
        #expect(notes.keys(in: new) == ["t"])
        notes.remove("t", in: new)
        #expect(notes.isEmpty)
    }
}
