import Bytes
import KafkaProtocol
import LogEngine

/// The object of a manifest or a page; `docs/internals/tier-format.md` has the layout.
///
/// Without pages it has version 1, which every build reads.
extension TierManifest {
    private static let pagedVersion: UInt16 = 2
    private static let producersVersion: UInt16 = 3
    private static let sweptVersion: UInt16 = 4
    private static let rowByteCount = 78

    /// What the object holds.
    package func bytes(for folder: TierFolder) -> [UInt8] {
        let isSwept: Bool = sweptCount > 0 && producers.isEmpty
        let version: UInt16 = isSwept ? Self.sweptVersion : pages.isEmpty ? 1 : Self.pagedVersion
        var writer = ChecksummedFrame.writer(
            .manifest, version: producers.isEmpty ? version : Self.producersVersion,
            capacity: 64 + (pages.count + segments.count) * Self.rowByteCount)
        writer.write(folder.topicID)
        writer.write(folder.partition.rawValue)
        writer.write(endOffset?.rawValue ?? -1)
        writer.write(cleanedTo.rawValue)
        if isSwept { writer.write(sweptCount) }
        writer.write(Int32(epochs.entries.count))
        for entry in epochs.entries {
            writer.write(entry.epoch.rawValue)
            writer.write(entry.startOffset.rawValue)
        }
        if !pages.isEmpty || isSwept { writer.write(Int32(pages.count)) }
        for (index, page) in pages.enumerated() {
            page.write(to: &writer, after: index > 0 ? pages[index - 1] : nil)
        }
        writer.write(Int32(segments.count))
        for segment in segments { segment.write(to: &writer) }
        writer.write(producers)
        return ChecksummedFrame.seal(writer)
    }

    /// Reads an object; nil if it is damaged, or the manifest of another partition.
    package init?(_ bytes: [UInt8], of folder: TierFolder) {
        let span = unsafe bytes.span.bytes
        var reader = ByteReader(span)
        let version = ChecksummedFrame.open(
            .manifest, upTo: Self.sweptVersion, &reader, of: span)
        guard reader.readUuid() == folder.topicID, reader.read() == folder.partition.rawValue
        else { return nil }
        let end = Offset(rawValue: reader.read())
        let cleanedTo = Offset(rawValue: reader.read())
        let sweptCount: Int32 = version == Self.sweptVersion ? reader.read() : 0
        let countsPages: Bool = version == Self.pagedVersion || version == Self.sweptVersion
        var epochs = EpochHistory()
        var pages: [ManifestPage] = []
        var segments: [TieredSegment] = []
        var next: Offset?
        for _ in 0..<max(0, reader.read(Int32.self)) {
            let epoch = LeaderEpoch(rawValue: reader.read())
            epochs.assign(epoch, at: Offset(rawValue: reader.read()))
            if reader.failed { return nil }
        }
        for _ in 0..<max(0, countsPages ? reader.read(Int32.self) : 0) {
            let page = ManifestPage(from: &reader, after: pages.last)
            guard page.isPossible, page.span.baseOffset == next ?? page.span.baseOffset else {
                return nil
            }
            pages.append(page)
            next = page.span.endOffset
        }
        for _ in 0..<max(0, reader.read(Int32.self)) {
            let segment = TieredSegment(from: &reader)
            guard segment.isPossible, segment.baseOffset == next ?? segment.baseOffset else {
                return nil
            }
            segments.append(segment)
            next = segment.endOffset
        }
        guard !reader.failed, reader.remaining == 0 || version == Self.producersVersion,
            next ?? end == end,
            pages.isEmpty || !segments.isEmpty
        else { return nil }
        self.init(
            pages: pages, segments: segments, epochs: epochs, endOffset: end < .zero ? nil : end,
            cleanedTo: cleanedTo)
        self.sweptCount = sweptCount
        producers = bytes.suffix(reader.remaining)
    }
}
