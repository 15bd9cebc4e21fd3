package import KafkaProtocol
package import SchemaCore
package import SchemaFormats

/// Reads the values of some paths from the keys or the values of a topic, with the types of a table's columns.
///
/// The column decoder that makes a table's row checks the whole payload, and notes only what the paths lead
/// through. A reader belongs to one thread, and reuses its buffers from record to record.
package final class FieldReader {
    /// What the bytes have turned out to be.
    package enum Outcome {
        /// They name no schema of a registry, and have fields if they are JSON.
        case plain
        /// The schema of the router's route has given them fields.
        case decoded
        /// They name a schema that is unusable, or that they do not fit.
        case bad(DataError)
        /// They begin like a frame, but nothing else says that it is one.
        case unproven(DataError)
    }

    private enum State {
        case empty, json, framed, connect
    }

    /// Why a short key stays undecoded although it fits the schema that it seems to name.
    package static let doubt: StaticString =
        "it may be a number or a UUID, and its schema is of another topic"

    package let router: SchemaRouter
    private let paths: PathList
    /// The position from which each path reads the payload of Connect's JSON; nil if it reads the envelope.
    private let payloadStarts: [Int?]
    private let json: JSONWalker
    private let tape: TapeWalker
    private var state: State = .empty
    /// Without it, a payload whose frame needs no proof counts as decoded unseen, and no path may be asked for.
    package var needsFields: Bool = true

    /// Without a supplier, frames are not looked for.
    ///
    /// With `entersArrays`, a path passes through arrays without a step for them, also at its end. Connect's JSON gets
    /// a route only if a path has steps, or with `routesConnect`.
    package init(
        _ steps: [[PathStep]], of part: RecordPart, supplier: (any SchemaSupplier)?,
        entersArrays: Bool = false, routesConnect: Bool = false
    ) {
        let paths = PathList(steps, entersArrays: entersArrays)
        let payloadStarts = paths.starts.map { start -> Int? in
            if paths.isEnd(start) || paths.name(at: start) == Array("schema".utf8) { return nil }
            return paths.name(at: start) == Array("payload".utf8) ? start + 1 : start
        }
        let inPayload = Set(
            payloadStarts.compactMap { $0 } + paths.starts.filter { !paths.isEnd($0) }
        ).sorted()
        self.paths = paths
        self.payloadStarts = payloadStarts
        json = JSONWalker(paths)
        tape = TapeWalker(paths, json)
        router = SchemaRouter(
            part, trust: .evidence(hasPaths: !inPayload.isEmpty),
            readsConnect: routesConnect || !inPayload.isEmpty, supplier: supplier
        ) { route in
            let schema = MappedSchema(route.schema)
            let type = try schema.root(message: route.frame?.message ?? [])
            let starts = route.frame == nil ? inPayload : paths.starts
            var selection = try Selection(paths, from: starts, type, of: schema, nil)
            if selection.needsLineage, schema.format != .json, let frame = route.frame {
                let lineage =
                    try supplier?.lineage(of: frame.identifier, recordName: route.name)
                    ?? Lineage(versions: [route.schema], own: 0)
                selection = try Selection(paths, from: starts, type, of: schema, lineage)
            }
            if route.frame == nil {
                route.columnPaths = Set(
                    paths.starts.indices.filter { path in
                        payloadStarts[path] != paths.starts[path]
                            && selection.hasColumn(at: paths.starts[path])
                    })
            }
            return Plan(selection.root, of: schema)
        }
    }

    /// About the memory of its buffers and plans.
    package var byteCount: Int { router.byteCount + json.byteCount + tape.byteCount }

    /// Reads the key or the value of a record; it throws only what the supplier throws.
    package func read(_ bytes: RawSpan, of record: borrowing Record) throws -> Outcome {
        state = .empty
        try router.find(bytes, of: record)
        return try decode(bytes)
    }

    /// Reads a key or a value, given the value of the header that names its schema.
    package func read(_ bytes: RawSpan, header: RawSpan?) throws -> Outcome {
        state = .empty
        try router.find(bytes, header: header)
        return try decode(bytes)
    }

    /// Reads a text as JSON without a schema.
    package func read(json _: RawSpan) {
        json.beginText()
        state = .json
    }

    /// Reads bytes that were bad by their printed text, and calls `body` with that if they have one.
    package func read(printing bytes: RawSpan, _ body: (RawSpan) -> Void) {
        guard let route = router.route else { return }
        let payload = bytes.extracting(router.payload)
        read(json: payload)
        if route.isJSON { return body(payload) }
        var writer = JSONWriter()
        writer.room = SchemaLimits.decodedSize
        do { try route.print(payload, into: &writer) } catch { return }
        body(writer.bytes)
    }

    /// Whether the bytes that were read last can have fields, because they fit a schema or are JSON.
    package func isDecoded(_ bytes: RawSpan) -> Bool {
        state == .json ? json.isJSON(bytes) : state != .empty
    }

    /// Whether `body` holds for any value of a path in the bytes that were read last.
    ///
    /// In Connect's JSON, `schema` and `payload` are the columns of these names, and else the envelope's members.
    package func any(_ path: Int, in bytes: RawSpan, _ body: (FieldValue) -> Bool) -> Bool {
        guard state != .empty else { return false }
        let start = paths.starts[path]
        if state == .connect, payloadStarts[path] != start, !namesColumn(path) {
            return any(path, from: payloadStarts[path], in: bytes, body)
        }
        return any(path, from: state == .json ? nil : start, in: bytes, body)
    }

    /// Whether a path that begins with `schema` or `payload` leads to a column of the last record in Connect's JSON.
    package func namesColumn(_ path: Int) -> Bool {
        router.route?.columnPaths.contains(path) == true
    }

    /// Whether `body` holds for a form of the value; `body` must not use the reader.
    package func test(_ value: FieldValue, as form: FieldValue.Form, _ body: (RawSpan) -> Bool)
        -> Bool
    {
        guard value.nodes != nil, let plan = router.route?.plan else {
            if state == .framed, case .container = value.content {
                return json.test(compacting: value.bytes, body)
            }
            return json.test(value.bytes, as: form, body)
        }
        return tape.test(value, as: form, plan, body)
    }

    /// Reads the payload from a position on, or without one the whole text.
    @inline(__always) private func any(
        _ path: Int, from start: Int?, in bytes: RawSpan, _ body: (FieldValue) -> Bool
    ) -> Bool {
        guard let start, let plan = router.route?.plan else {
            return json.any(path: path, in: bytes, body)
        }
        return tape.any(start, 0, plan, bytes.extracting(router.payload), body)
    }

    private func hasWantedField(in bytes: RawSpan) -> Bool {
        for path in paths.starts.indices where !paths.isEnd(paths.starts[path]) {
            if any(path, from: paths.starts[path], in: bytes, { _ in true }) { return true }
        }
        return false
    }

    private func decode(_ bytes: RawSpan) throws -> Outcome {
        json.beginText()
        var problem = router.problem ?? router.route?.error
        if !needsFields, problem == nil, router.needed == .misfit, router.route?.isInline == false {
            return .decoded
        }
        do { try router.route?.plan?.fill(bytes.extracting(router.payload), &tape.cells) } catch {
            problem = error
        }
        if router.route?.isInline ?? (problem == nil) {
            state = router.route != nil && problem == nil ? .connect : .json
            return .plain
        }
        let fits = problem == nil && !tape.cells.hasUnknownFields
        let isWanted = fits && router.needed == .wantedField && hasWantedField(in: bytes)
        switch try router.verdict(isWanted ? .wantedField : fits ? .exactFit : .misfit) {
        case .counts: break
        case .plain: return .plain
        case .unproven where fits:
            return .unproven(.bad(Self.doubt))
        case .unproven: return .unproven(problem ?? .bad("it has fields that the schema lacks"))
        }
        if let problem { return .bad(problem) }
        state = .framed
        return .decoded
    }
}
