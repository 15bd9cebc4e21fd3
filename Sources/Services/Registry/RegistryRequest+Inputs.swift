import ClusterMetadata
import SchemaFormats
import SchemaRegistry

extension RegistryRequest {
    /// Returns the request with a merged table's subject in the place of its input's, which serializers derive from their topic.
    func sharingSubjects(in image: MetadataImage) -> RegistryRequest {
        guard !image.derivedTopics.isEmpty else { return self }
        let shared: [String] = segments.map { segment in
            for part in RecordPart.allCases where segment.hasSuffix(part.subject(of: "")) {
                let topic: String = String(segment.dropLast(part.subject(of: "").count))
                if let table = image.mergedTable(of: topic) { return part.subject(of: table) }
            }
            return segment
        }
        return shared == segments
            ? self : RegistryRequest(method: method, segments: shared, query: query, body: body)
    }
}
