/* The reference is the plain evaluator: one walk over the tree, every value in 128 bits, every text
 * written piece by piece. It says what rules/ must answer, and is never made faster. Each of its
 * sources begins with this file, so that both evaluators link into one program; what is not
 * named here (compiler, calendar, auction, arithmetic, argument validation, built-in functions)
 * they share. */
#ifndef TESTS_REFERENCE_NAMES_H
#define TESTS_REFERENCE_NAMES_H

#define apportion reference_apportion
#define canon_put_day reference_canon_put_day
#define canon_put_fields reference_canon_put_fields
#define canon_put_key reference_canon_put_key
#define canon_put_keys reference_canon_put_keys
#define canon_put_row reference_canon_put_row
#define canon_put_string reference_canon_put_string
#define canon_put_time reference_canon_put_time
#define canon_put_uint reference_canon_put_uint
#define canon_put_value reference_canon_put_value
#define canon_read_key reference_canon_read_key
#define canon_read_row reference_canon_read_row
#define civil_day_print reference_civil_day_print
#define civil_day_split reference_civil_day_split
#define effect_begin reference_effect_begin
#define effect_end reference_effect_end
#define effect_post reference_effect_post
#define effect_row reference_effect_row
#define effect_schedule reference_effect_schedule
#define eval reference_eval
#define eval_call reference_eval_call
#define eval_conjuncts reference_eval_conjuncts
#define eval_macro reference_eval_macro
#define eval_term_on reference_eval_term_on
#define exec_add reference_exec_add
#define exec_apportion reference_exec_apportion
#define exec_block reference_exec_block
#define exec_clear reference_exec_clear
#define exec_emit reference_exec_emit
#define exec_posting reference_exec_posting
#define exec_remove reference_exec_remove
#define exec_schedule reference_exec_schedule
#define exec_set reference_exec_set
#define machine_check reference_machine_check
#define machine_effects reference_machine_effects
#define machine_fault reference_machine_fault
#define machine_init reference_machine_init
#define machine_miss reference_machine_miss
#define machine_push reference_machine_push
#define machine_reject reference_machine_reject
#define measure_print reference_measure_print
#define num_print reference_num_print
#define num_print_decimal reference_num_print_decimal
#define overlay_account reference_overlay_account
#define overlay_accounts reference_overlay_accounts
#define overlay_issuance reference_overlay_issuance
#define overlay_page reference_overlay_page
#define overlay_rest reference_overlay_rest
#define overlay_row reference_overlay_row
#define overlay_scan reference_overlay_scan
#define overlay_seek reference_overlay_seek
#define overlay_tally reference_overlay_tally
#define overlay_write reference_overlay_write
#define reject_full reference_reject_full
#define rules_apply reference_rules_apply
#define rules_fault_name reference_rules_fault_name
#define trace_begin reference_trace_begin
#define trace_end reference_trace_end
#define tree_add reference_tree_add
#define tree_at_least reference_tree_at_least
#define tree_at_most reference_tree_at_most
#define tree_find reference_tree_find
#define tree_first reference_tree_first
#define tree_floor reference_tree_floor
#define tree_get reference_tree_get
#define tree_live_at_most reference_tree_live_at_most
#define tree_set_live reference_tree_set_live
#define unit_print_suffix reference_unit_print_suffix

#endif
