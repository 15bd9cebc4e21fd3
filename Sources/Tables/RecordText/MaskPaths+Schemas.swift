import Avro
import Fields
package import Filtering
import Protobuf
package import SchemaClient
import SchemaCore
import SchemaFormats

extension MaskPaths {
    /// Learns the renamed fields and the unions of a subject's versions.
    package mutating func learn(_ versions: [CompiledSchema]) {
        guard !versions.isEmpty else { return }
        learn(synonyms: Lineage(versions: versions.map(\.schema), own: 0).synonyms)
        var branches: Set<Branch> = []
        for case let schema as AvroSchema in versions.map(\.schema) {
            branches.formUnion(schema.branches(of: schema.root, field: nil))
            for field in schema.types.flatMap(\.fields) {
                branches.formUnion(schema.branches(of: field.type, field: field.name))
            }
        }
        learn(branches: branches)
    }

    /// Returns a codec that prints masked fields even if they are absent, since absence would reveal that they are 0 or false.
    ///
    /// Nil for a format that prints all fields anyway.
    func codec(of route: Route) -> (any Codec)? {
        guard let schema = route.schema as? ProtobufSchema,
            let message = try? schema.message(at: route.frame?.message ?? [])
        else { return nil }
        return schema.types.codec(message: message) { mayEnd(at: $0, in: $1) }
    }
}

extension AvroSchema {
    /// The branches in the type of a field, under each of their names.
    ///
    /// JSON rarely names the branch of an optional field, so in such a union `email.email` means a field of the record `Email`.
    fileprivate func branches(of index: Int, field: String?, maps: Int = 0) -> [MaskPaths.Branch] {
        let type = types[index]
        var found = type.parts.flatMap {
            branches(of: $0, field: field, maps: maps + (type.kind == .map ? 1 : 0))
        }
        let isOptional = type.parts.count(where: { types[$0].kind != .null }) == 1
        for branch in type.parts.map({ types[$0] }) where type.kind == .union {
            let names =
                [branch.label, branch.name?.simple ?? branch.label]
                + branch.aliases.flatMap { [$0.full, $0.simple] }
            for name in Set(names.map(MaskPaths.folded))
            where !isOptional
                || !branch.fields.contains(where: { MaskPaths.folded($0.name) == name })
            {
                found.append(MaskPaths.Branch(name, field: field, maps: maps))
            }
        }
        return found
    }
}
