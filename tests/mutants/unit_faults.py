"""tests/mutants/unit_faults.py -- one-line faults that a unit test must detect.

Each row has a file, a text that occurs exactly once in that file, the faulty
replacement, and the test that must fail. A test is a program, optionally followed by
a pattern for the names of its test cases.
"""

NODE, STORE, CLIENT = "services/node/", "shared/store/", "shared/client/"
CONTRACT = "shared/contract/"

UNIT_FAULTS = [
    # A follower verifies no signature in a block.
    (
        NODE + "io/step.c",
        "io->has_invalid = true;",
        ";",
        "unit_io_follower a_forged_signature_of_a_block",
    ),
    # A follower verifies no transaction in a block.
    (
        NODE + "io/verify.c",
        "item->valid = verified_has(io->verified, &item->seal);",
        "item->valid = true;",
        "unit_io_follower a_forged_transaction_in_a_block",
    ),
    # Each block counts as verified on arrival.
    (
        NODE + "io/verify.c",
        "valid = block->is_verified;",
        "valid = true;",
        "unit_io_follower a_forged_signature_of_a_block",
    ),
    # A follower verifies only the first block of a message.
    (
        NODE + "io/verify.c",
        "i < effect->block_count",
        "i < 1",
        "unit_io_follower a_forged_transaction_in_a_block",
    ),
    # A forged transaction enters the mempool.
    (
        NODE + "io/step.c",
        "} else if (item->valid) {",
        "} else {",
        "unit_io a_forged_transaction_is_refused",
    ),
    # The weekly verification verifies nothing.
    (
        NODE + "io/scrub.c",
        "block_log_verify_again(io->log);",
        ";",
        "unit_io later_rot_is_found_within_a_week",
    ),
    # A start does not compare snapshot and log.
    (
        NODE + "io/open.c",
        "snapshot.logged = &logged.hash;",
        ";",
        "unit_io_snapshots a_log_of_another_branch_is_emptied",
    ),
    # The index of another log makes blocks final.
    (
        NODE + "io/open.c",
        "height != applied)\n\t\treturn 0;",
        "height != applied)\n\t\t;",
        "unit_io an_index_of_another_log",
    ),
    # A start forgets the vote.
    (
        NODE + "io/open.c",
        "block_log_load_vote(io->log, record)",
        "0",
        "unit_io_follower the_term_survives_a_restart",
    ),
    # A node votes with a new disk.
    (
        NODE + "io/open.c",
        "= block_log_must_recover(io->log),",
        "= false,",
        "unit_io a_lost_vote_makes_it_recover",
    ),
    # A node votes although it has lost blocks.
    (
        NODE + "io/open.c",
        "block_log_lost_tip(io->log)",
        "0",
        "unit_io rot_in_an_old_segment_is_cut",
    ),
    # A node starts with the votes of another node.
    (
        NODE + "io/open.c",
        "block_log_set_owner(io->log, self);",
        ";",
        "unit_io the_directory_of_another_node",
    ),
    # A restart ends the halt after a contradiction.
    (
        NODE + "io/open.c",
        "io_has_contradiction(io) ||",
        "",
        "unit_io a_contradiction_halts_for_good",
    ),
    # A restart loses received transactions.
    (NODE + "io/open.c", "resubmit_received(io);", "", "unit_io what_was_received_waits_again"),
    # Blocks are acknowledged without a sync.
    (NODE + "io/log_writer.c", "if (appended)", "if (false)", "unit_log_writer power_cut"),
    # The oldest vote of a batch is saved.
    (
        NODE + "io/log_writer.c",
        "if (job->record_size > 0)",
        "if (job->record_size > 0 && !latest)",
        "unit_log_writer a_batch_keeps_its_newest_record",
    ),
    # A transaction is "received" before it is durable.
    (NODE + "io/indexer.c", "if (urgent)", "if (false)", "unit_durable a_received_transaction"),
    # The record of a contradiction is not synced.
    (
        NODE + "io/contradiction.c",
        "fsync(fileno(file)) != 0",
        "false",
        "unit_durable a_contradiction",
    ),
    # A peer votes although its hello was refused.
    (
        NODE + "io/receive.c",
        "if (!peer->is_accepted)",
        "if (false)",
        "unit_io_follower a_refused_peer_is_ignored",
    ),
    # A fetched state is used although its validation has failed.
    (
        NODE + "io/fetch.c",
        "if (job->err != ERR_OK)",
        "if (false)",
        "unit_io_follower a_state_with_another_root",
    ),
    # A fetched state needs no quorum.
    (
        NODE + "peers/fetch.c",
        "certificate_verify(",
        "vote_statement_decode(&statement, certificate.statement), (",
        "unit_io_follower a_state_without_a_quorum",
    ),
    # Votes count for a verifier with other voters.
    (
        "shared/ledger/vote.c",
        "if (err == ERR_OK && !statement_counts_for(statement, &voter_set))",
        "if (err == ERR_OK && statement_counts_for(statement, &voter_set) > 1)",
        "unit_certificate votes_count_only_for_their_voter_set",
    ),
    # A node counts votes that name other voters.
    (
        "shared/replica/tally.c",
        "if (ledger_counts_vote(replica, statement))",
        "if (true)",
        "unit_replica_unproved early_votes_of_other_voters_only_cause_a_query",
    ),
    # The engine `bft` gets votes that name other voters.
    (
        "shared/replica/votes.c",
        "if (!statement_counts_for(&body->statement, &voters))",
        "if (statement_counts_for(&body->statement, &voters) > 1)",
        "unit_replica_unproved bft_ignores_votes_of_other_voters",
    ),
    # A vote names voters that two unfinal changes have made.
    (
        "shared/replica/ledger.c",
        "unproved->count >= 2 &&",
        "unproved->count >= 3 &&",
        "unit_replica_unproved a_vote_names_the_voters_before_its_block",
    ),
    # A fetched state is not that of the certified block.
    (
        NODE + "peers/fetch.c",
        "!hash_equal(&hash, &fetch->hash)",
        "false",
        "unit_io_follower a_state_of_an_uncertified_block",
    ),
    # A snapshot that was not written counts as stored.
    (
        NODE + "io/snapshot_events.c",
        "job->error != 0 ||",
        "",
        "unit_io_snapshots blocks_go_on_without_room_for_a_snapshot",
    ),
    # The transaction that overflows a job is not verified.
    (
        NODE + "io/verify.c",
        "*job = next_job(io, *job);\n\t\terr = add_tx(io, *job, tx);",
        "*job = next_job(io, *job);\n\t\terr = ERR_OK;",
        "unit_io_follower a_forged_transaction_after_a_full_job",
    ),
    # A forged signature in a block enters the cache.
    (
        NODE + "io/step.c",
        "else if (!item->is_block)",
        "if (!item->is_block)",
        "unit_io_follower a_forged_transaction_in_a_block",
    ),
    # The block of a fetched state needs no signature.
    (
        NODE + "io/fetch.c",
        "block_verify(block, network)",
        "ERR_OK",
        "unit_io_follower a_state_of_an_unsigned_block",
    ),
    # The log is not emptied for a fetched state.
    (
        NODE + "io/dispatch.c",
        "worker_submit(io->log_writer, log_job_reset(height));",
        "",
        "unit_io_follower a_true_state_is_loaded",
    ),
    # A fetched state may fill the disk.
    (
        NODE + "io/fetch.c",
        "return ERR_DISK;",
        ";",
        "unit_io_follower a_state_that_would_fill_the_disk",
    ),
    # A node offers to sign a block that is not final.
    (
        NODE + "io/read.c",
        "if (height > replica_final(io->replica))",
        "if (false)",
        "unit_io_follower true_blocks_are_kept",
    ),
    # write_durably does not sync the file.
    ("shared/disk/directory.c", "RETRY(fsync(fd)) != 0 ||", "", "unit_durable a_written_file"),
    # write_durably does not sync the name.
    (
        "shared/disk/directory.c",
        "!sync_parent_directory(path)",
        "false",
        "unit_keyfile a_bad_disk_gets_no_key",
    ),
    # A new directory is not synced.
    ("shared/disk/directory.c", "fsync(parent)", "0", "unit_durable a_prepared_log"),
    # Two processes share a directory.
    ("shared/disk/directory.c", "LOCK_EX", "LOCK_SH", "unit_store_real one_owner_at_a_time"),
    # The real disk syncs no file.
    (STORE + "disk.c", "fdatasync(file)", "0", "unit_durable a_block_and_a_vote"),
    # The real disk syncs no name.
    (STORE + "disk.c", "fsync(directory->fd)", "0", "unit_durable a_block_and_a_vote"),
    # A vote is not synced.
    (
        STORE + "vote_file.c",
        "sync_vote_file(vote_file);",
        "",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # A new vote file is not synced.
    (
        STORE + "vote_file.c",
        "disk->ops->sync(disk->context, file)",
        "0",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # The name of a new vote file is not synced.
    (
        STORE + "vote_file.c",
        "disk->ops->sync_names(disk->context)",
        "0",
        "unit_durable a_prepared_log",
    ),
    # A damaged vote is read.
    (
        STORE + "vote_file.c",
        "memcmp(check, in + AT_CHECK, 32) != 0",
        "false",
        "unit_store_rot rot_is_reported_and_repaired",
    ),
    # A copied directory counts as the original.
    (
        STORE + "vote_file.c",
        "vote_file.data.identity != here",
        "false",
        "unit_store_real a_copy_must_recover",
    ),
    # A damaged block is read.
    (
        STORE + "block_log_read.c",
        "!record_is_valid(bytes, salt, block, after)",
        "false",
        "unit_store_rot rot_is_reported_and_repaired",
    ),
    # A block is read that a truncation has removed.
    (
        STORE + "block_log_read.c",
        "check_current(walk, from, &head)",
        "ERR_OK",
        "unit_store_rot outdated_records_in_a_row_are_never_read",
    ),
    # The head of a record needs no checksum.
    (
        STORE + "record.c",
        "|| !head_is_valid(in, salt)",
        "",
        "unit_store_rot rot_is_reported_and_repaired",
    ),
    # A new segment is not synced.
    (
        STORE + "segment.c",
        "disk->ops->sync(disk->context, file)",
        "0",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # The name of a new segment is not synced.
    (
        STORE + "segment.c",
        "disk->ops->sync_names(disk->context)",
        "0",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # A record need not follow the previous record.
    (
        STORE + "segment.c",
        "memcmp(head->link, walk->link, RECORD_LINK) == 0",
        "true",
        "unit_store_rot an_old_copy_of_a_file_is_named",
    ),
    # A full segment is closed without a sync.
    (
        STORE + "block_log.c",
        "block_log_sync(log);\n\tif (log->file",
        "if (log->file",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # A failed sync is ignored.
    (
        STORE + "block_log.c",
        'failed(log, "fdatasync", error);',
        ";",
        "unit_store_log every_call_that_fails_stops_the_process",
    ),
    # A truncation keeps unsynced blocks as durable.
    (
        STORE + "block_log.c",
        "if (log->synced < height)",
        "if (false)",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # A start misses the loss of acknowledged blocks.
    (
        STORE + "block_log_open.c",
        "log->tip < data->acked",
        "false",
        "unit_store_rot rot_is_reported_and_repaired",
    ),
    # A start does not sync the blocks of a killed process.
    (
        STORE + "block_log_open.c",
        "log->disk.ops->sync(log->disk.context, log->file)",
        "0",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # The verification skips the last block of each segment.
    (
        STORE + "block_log_verify.c",
        "<= self->last",
        "< self->last",
        "unit_store_start verification_goes_in_steps_beside_the_writer",
    ),
    # A snapshot is not synced.
    (
        STORE + "snapshot_file.c",
        "draft->error = disk->ops->sync(disk->context, draft->file);",
        ";",
        "unit_snapshot_file a_power_failure_before_each_call",
    ),
    # The name of a snapshot is not synced.
    (
        STORE + "snapshot_file.c",
        "return disk->ops->sync_names(disk->context);",
        "return 0;",
        "unit_snapshot_file a_power_failure_before_each_call",
    ),
    # A damaged snapshot is read.
    (
        STORE + "snapshot_file.c",
        "&& has_sum(piece, size, file->height, number)",
        "",
        "unit_snapshot_file damage_is_found",
    ),
    # A commit of the index is not synced.
    (
        STORE + "database.c",
        "set_sync(database->sync, 1)",
        "set_sync(database->sync, 0)",
        "unit_durable a_received_transaction",
    ),
    # A damaged index is read.
    (
        STORE + "database.c",
        "checksums(database->read, 1)",
        "checksums(database->read, 0)",
        "unit_index_hurt flipped_bits_give_no_wrong_answer",
    ),
    # The files of a backup are not synced.
    (STORE + "backup_files.c", "fsync(to) != 0", "false", "unit_durable a_backup"),
    # The names of a backup's parts are not synced.
    (STORE + "backup.c", "&& sync_parent_directory(to)", "", "unit_durable a_backup"),
    # A backup does not verify its old blocks.
    (
        STORE + "backup.c",
        "backup->draft, true, &bad",
        "backup->draft, false, &bad",
        "unit_backup a_backup_adds_to_the_last_one",
    ),
    # A truncation is not durable.
    (
        STORE + "block_log.c",
        "vote_file_save(&log->vote_file);\n\tpublish_cut",
        "publish_cut",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # The zeros after a truncation are not synced.
    (
        STORE + "block_log.c",
        "\t\tsync_file(log);",
        "",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # Old segments are deleted before the new base is durable.
    (
        STORE + "block_log.c",
        "vote_file_save(&log->vote_file);\n\tgone",
        "gone",
        "unit_store_log power_cuts_lose_nothing_acknowledged",
    ),
    # A cleared log forgets that it had blocks.
    (
        STORE + "block_log.c",
        "mark_tip_lost(log);\n\tblock_log_cut(log, 0",
        "block_log_cut(log, 0",
        "unit_store_log a_cleared_log_has_lost_its_blocks",
    ),
    # An old vote file is used with newer blocks.
    (
        STORE + "block_log_open.c",
        "opening->found[i].generation >\n",
        "0 >\n",
        "unit_store_log a_vote_file_from_before_a_truncation",
    ),
    # Damage before durable blocks counts as a torn write.
    (
        STORE + "block_log_open.c",
        "info.durable >= next",
        "false",
        "unit_store_rot a_later_block_is_a_witness",
    ),
    # A segment need not follow the previous segment.
    (
        STORE + "segment.c",
        "if (check_link &&",
        "if (false &&",
        "unit_store_rot an_old_copy_of_a_file_is_named",
    ),
    # The head of a snapshot needs no checksum.
    (
        STORE + "snapshot_file.c",
        "!has_sum(head, AT_SUM, file->height, HEAD_NUMBER)",
        "false",
        "unit_snapshot_file damage_is_found",
    ),
    # A lost commit of the index is not noticed.
    (
        STORE + "database.c",
        "return count == 1;",
        "return count >= 1;",
        "unit_index_hurt flipped_bits_give_no_wrong_answer",
    ),
    # The name of a backup's snapshot is not synced.
    (STORE + "backup_snapshots.c", "fsync(folders.to) != 0", "false", "unit_durable a_backup"),
    # A backup of another node is overwritten.
    (
        STORE + "backup.c",
        "memcmp(last->salt, vote.salt, RECORD_SALT) != 0",
        "false",
        "unit_backup a_backup_that_nothing_can_be_added_to",
    ),
    # A block without a quorum passes at the second try.
    (
        CLIENT + "prove.c",
        "if (err == ERR_OK)\n\t\tclient->certified",
        "client->certified",
        "unit_client_submit lies",
    ),
    # A block of another chain proves a transaction.
    (
        CLIENT + "prove.c",
        "err == ERR_OK && ref.header.chain != client->chain",
        "false",
        "unit_client_substitutes a_transaction_on_another_chain",
    ),
    # A receipt is not compared with the block's.
    (
        CLIENT + "prove.c",
        "block->receipts[tx_status->index],",
        "tx_status->receipt,",
        "unit_client_submit lies",
    ),
    # The proved transaction may have another id.
    (
        CLIENT + "prove.c",
        "!id_equal(&tx.body.id, &request->tx.id)",
        "false",
        "unit_client_substitutes a_transaction_with_another_id",
    ),
    # The proved transaction may be of another wallet.
    (
        CLIENT + "prove.c",
        "!key_equal(&tx.body.wallet, &request->tx.wallet)",
        "false",
        "unit_client_substitutes a_transaction_of_another_wallet",
    ),
    # A block of another height answers a query.
    (
        CLIENT + "prove.c",
        "ref.header.height != height",
        "false",
        "unit_client_substitutes a_block_of_another_height",
    ),
    # A port's proof is not compared with the state root.
    (
        CLIENT + "prove.c",
        "proof_check(proof, &ref.header.state_root)",
        "ERR_OK",
        "unit_client_proof forged_proofs",
    ),
    # A port's proof may be of another chain.
    (
        CLIENT + "prove.c",
        "if (ref.header.chain != client->chain)",
        "if (false)",
        "unit_client_proof a_proof_of_another_chain",
    ),
    # A port's proof is not compared with the certificate.
    (
        CLIENT + "answer.c",
        "!statement_same_block(&signed_block, &block)",
        "false",
        "unit_client_proof forged_proofs",
    ),
    # Evidence against a node needs no signatures.
    (
        CLIENT + "answer.c",
        "double_signing_verify(in, &client->network)",
        "ERR_OK",
        "unit_client_certificate false_evidence",
    ),
    # The proof of another port is accepted.
    (
        CLIENT + "port_reader.c",
        "strcmp(proof->port.name, reader->port) != 0",
        "false",
        "unit_port_reader anothers_proof",
    ),
    # A proof may cover too few reservations.
    (
        CLIENT + "port_reader.c",
        "proof->covered < reader->first",
        "false",
        "unit_port_reader the_first_ones",
    ),
    # Fetched blocks need not lead to the certified block.
    (
        CLIENT + "stream.c",
        "i > 0 && !hash_equal(&ref.header.parent, &before)",
        "false",
        "unit_client_stream lies",
    ),
    # Published blocks need not lead to the certified block.
    (
        CLIENT + "stream.c",
        "!hash_equal(&ref.header.parent, &stream->last.hash)",
        "false",
        "unit_client_substitutes an_invented_block_before_a_true_one",
    ),
    # The stream accepts the certificate of another block.
    (
        CLIENT + "stream.c",
        "!statement_same_block(&statement, &stream->last)",
        "false",
        "unit_client_substitutes an_invented_block_with_the_true_certificate",
    ),
    # The stream continues on another history.
    (
        CLIENT + "stream.c",
        "!hash_equal(&ref.header.parent, &stream->parent)",
        "false",
        "unit_client_stream another_history",
    ),
    # The stream begins after a block of another chain.
    (
        CLIENT + "stream.c",
        "statement.chain != client->chain",
        "false",
        "unit_client_substitutes a_start_on_another_chain",
    ),
    # A change of the members needs no signatures.
    (
        CLIENT + "members.c",
        "node_change_verify(out, &id, &signers)",
        "ERR_OK",
        "unit_client_members outlives_the_client",
    ),
    # An old change of the members is applied again.
    (
        CLIENT + "members.c",
        "out->statement.height <= network->changed",
        "false",
        "unit_client_members an_old_change_is_not_applied_again",
    ),
    # Former voters can sign clearances for ever.
    (
        CLIENT + "members.c",
        "now - network->changes[i - 1].time < FORMER_VOTER_MS",
        "true",
        "unit_clearance_file signed_by_former_voters",
    ),
    # One node can hide a change of the members.
    (
        CLIENT + "members_refresh.c",
        "!is_confirmed(client)",
        "false",
        "unit_client_members no_change_is_left_out",
    ),
    # A clearance is valid for another pad.
    (
        CLIENT + "clearance.c",
        "differs(expected->pad, actual->pad)",
        "false",
        "unit_clearance_file clearance_check",
    ),
    # A block's body is not compared with its header.
    (
        CLIENT + "stream.c",
        "block_check(client, &ref, client->block, bytes)",
        "block_open(&ref, bytes, &client->network)",
        "unit_client_stream lies",
    ),
    # The stream needs no certificate.
    (
        CLIENT + "stream.c",
        "hash_equal(&client->certified, &ref.hash)",
        "true",
        "unit_client_substitutes an_invented_block_with_the_true_certificate",
    ),
    # A known block is passed on with unverified signatures.
    (
        CLIENT + "prove.c",
        "client->certified = (struct hash){{0}};",
        "",
        "unit_client_substitutes a_known_block_with_other_signatures",
    ),
    # A port's proof needs no quorum.
    (
        CLIENT + "answer.c",
        "certificate_verify(&signed_block,",
        "vote_statement_decode(&signed_block, client->decoded->certificate.statement), (",
        "unit_client_proof a_certificate_of_one_member",
    ),
    # The receipt of other content counts for a transaction.
    (
        CLIENT + "tx_status.c",
        "!hash_equal(&receipt->tx, &request->tx.hash)",
        "false",
        "unit_client_substitutes the_receipt_of_another_transaction",
    ),
    # A change of the members may be of another chain.
    (
        CLIENT + "members.c",
        "out->statement.chain != chain",
        "false",
        "unit_client_members a_change_on_another_chain",
    ),
    # A clearance never expires.
    (
        CLIENT + "clearance.c",
        "expected->at < actual->until",
        "true",
        "unit_clearance_file clearance_check",
    ),
    # An abort leaves the request open.
    (CONTRACT + "ops/abort_take_off.c", "self->asked = 0;", "", "unit_day abort_before_clearance"),
    # A second abort lets a delayed request through.
    (
        CONTRACT + "ops/abort_take_off.c",
        "self->nonce < nonce",
        "true",
        "unit_day abort_never_lowers_the_nonce",
    ),
    # An abort that was signed before a high nonce lets the next one through.
    (
        CONTRACT + "ops/abort_take_off.c",
        "self->nonce + 1 >= wanted",
        "wanted == 0",
        "unit_devices an_abort_defeats_requests_that_count_on_from_a_high_nonce",
    ),
    # An abort that was lowered proves that the aircraft stays.
    (
        CONTRACT + "ops/abort_take_off.c",
        "self->nonce >= op->nonce && ",
        "",
        "unit_devices an_abort_defeats_requests_that_count_on_from_a_high_nonce",
    ),
    # A client repeats a request to take off that an abort has overtaken.
    (
        CONTRACT + "ops/request_clearance.c",
        "if (self->movement != MOVEMENT_ARRIVAL &&",
        "if (false &&",
        "unit_devices an_abort_defeats_requests_that_count_on_from_a_high_nonce",
    ),
    # A stolen device takes the last nonce of a landing.
    (
        CONTRACT + "ops/request_clearance.c",
        "op->nonce > flight_nonce_max_v2(context->state, self)",
        "false",
        "unit_devices no_device_uses_up_the_nonces_of_a_landing",
    ),
    # A forged join request changes a device.
    (
        CONTRACT + "ops/add_device.c",
        "op->consent.size > 0",
        "false",
        "unit_refusal a_join_request_changes_no_device",
    ),
    # A company takes the key of a device that wants to join another one.
    (
        CONTRACT + "ops/add_device.c",
        "return REFUSAL_CONSENT;",
        "(void)0;",
        "unit_refusal add_device_needs_consent_to_this_party",
    ),
    # An aircraft that leaves early loses its landing.
    (CONTRACT + "ops/departed.c", "depart(context, &leg, time);", ";", "unit_day seen_to_leave"),
    # An owner's departure uses up the hirer's flight.
    (
        CONTRACT + "ops/departed.c",
        "one->party == self->party",
        "true",
        "unit_day owner_leaves_before_the_hirers_flight",
    ),
    # An operator frees the pad on which its aircraft stands.
    (CONTRACT + "ops/end_flight.c", "FLAG_ON_PAD | ", "", "unit_flight_end no_end_on_a_pad"),
    # An aircraft that may start loses its landing.
    (
        CONTRACT + "ops/end_flight.c",
        "may_start(state, self)",
        "false",
        "unit_flight_end no_end_while_it_may_start",
    ),
    # A wrong end of a flight leaves the pilot without an emergency.
    (
        CONTRACT + "ops/end_flight.c",
        "if (remains)",
        "if (remains && false)",
        "unit_pilot_emergency a_pilot_declares_after_a_wrong_end",
    ),
    # An aircraft that has never left can declare an emergency.
    (
        CONTRACT + "booking/grounding.c",
        "landing_drop_ended(state, fact->index, &context->cause);",
        "",
        "unit_pilot_emergency an_aircraft_that_has_not_left_keeps_no_landing",
    ),
    # An emergency moves as often as its pilot likes.
    (
        CONTRACT + "ops/declare_emergency.c",
        "landing_count_move(state, self, &to);",
        "",
        "unit_pilot_emergency an_emergency_moves_twice_in_two_minutes",
    ),
    # A go-around escapes the limit of moves.
    (
        CONTRACT + "ops/go_around.c",
        "GO_AROUND_MOVES",
        "UINT32_MAX",
        "unit_pilot_emergency a_go_around_or_an_end_gives_no_further_move",
    ),
    # The limit of moves keeps an aircraft above an occupied pad.
    (
        CONTRACT + "booking/landing.c",
        "pad->occupants == 0",
        "true",
        "unit_pilot_emergency an_aircraft_leaves_an_occupied_pad",
    ),
    # An early window needs no quota.
    (
        CONTRACT + "booking/early.c",
        "!has_quota",
        "false",
        "unit_day early_arrival_needs_quota_and_rules",
    ),
    # Half a flight moves past another one.
    (
        CONTRACT + "ops/amend.c",
        "tx->mode != TX_MODE_ALL",
        "false",
        "unit_day half_a_flight_does_not_pass_another",
    ),
    # Each remaining row breaks the property that a comment of the code tour describes.
    # These comments begin with /*~, and run/docs/internals/architecture.md lists them.
    ("shared/wire/wire.c", "reader->at = reader->end;", "", "unit_wire"),
    ("shared/bus/zap.c", "if (!admitted)", "if (false)", "unit_zap"),
    ("shared/replica/propose.c", "pending >= CONVOY_TXS_MAX", "pending > 0", "unit_replica_leader"),
    ("shared/consensus/raft/leader.c", "|| height < r->term_start", "", "unit_raft_leader"),
    (
        "services/node/io/dispatch.c",
        "&effects->items[i]);\n}",
        "&effects->items[effects->count - 1 - i]);\n}",
        "unit_io",
    ),
    ("shared/store/block_log.c", "data->generation++;", "", "unit_store_log"),
    (
        "shared/contract/state/timetable.c",
        "window->start, gap);",
        "window->start, gap) + 1;",
        "unit_operation",
    ),
    (
        "shared/contract/booking/transitions.c",
        "TO(CONFIRMED) | TO(RELEASED) | TO(OCCUPIED)",
        "TO(CONFIRMED) | TO(CANCELLED) | TO(OCCUPIED)",
        "unit_operation",
    ),
    ("shared/base/arena.c", "if (size == 0)", "if (size <= 1)", "unit_arena"),
    ("shared/ledger/vote.c", "KEY_SIZE) <= 0", "KEY_SIZE) < 0", "unit_certificate"),
    ("shared/client/prove.c", "\terr = check_certified(", "(void)(", "unit_client_submit"),
    (
        "shared/calls/history_reader.c",
        "height >= height)\n\t\t\treturn true",
        "height > 0)\n\t\t\treturn true",
        "unit_wallet",
    ),
    (
        "shared/monitor/model_update.c",
        "if (!same_hash(&final_block->hash, hash))",
        "if (false)",
        "unit_observer_model",
    ),
    (
        "shared/port/core/actions.c",
        "{(uint64_t)core->now, core->submitted++}",
        "{0, 0}",
        "unit_controller",
    ),
    (
        "services/extras/drivers/mavlink/arming.c",
        ".result_param2 = (int32_t)number,",
        "",
        "unit_pads",
    ),
    (
        "shared/consensus/pow/retarget.c",
        "took > most ? most : took",
        "rules->interval_ms",
        "unit_pow_engine",
    ),
    (
        "services/node/io/miner.c",
        "job->extra = random_next(&miner->random);",
        "job->extra = 0;",
        "unit_miner",
    ),
    (
        "shared/replica/recovery.c",
        "if (recovery->height > replica->ledger.final)",
        "if (false)",
        "unit_replica_leader",
    ),
    (
        "shared/consensus/pow/votes.c",
        "pow->justified.height >= pow->prevoted.height",
        "true",
        "unit_pow_votes",
    ),
]
