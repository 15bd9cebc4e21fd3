import ClusterMetadata
import SchemaRegistry

extension RegistryRequest {
    /// Returns the request with a merged table's subject in the place of its input's, which serializers derive from their topic.
    func sharingSubjects(in image: MetadataImage) -> RegistryRequest {
        // Whoever deletes a subject of the input does not mean the table's.
        guard !image.derivedTopics.isEmpty, method != "DELETE" else { return self }
        let shared: [String] = segments.map { segment in
            // Neither `key`, `value` nor a record's name has a hyphen.
            guard let hyphen = segment.lastIndex(of: "-"),
                let table = image.mergedTable(of: String(segment[..<hyphen]))
            else { return segment }
            return table + segment[hyphen...]
        }
        return shared == segments
            ? self : RegistryRequest(method: method, segments: shared, query: query, body: body)
    }
}
